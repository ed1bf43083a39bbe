apiVersion: v1
items:
- apiVersion: muster.internal/v1alpha1
  kind: SignIn
  metadata:
    annotations:
      muster.internal/login: '{"id":"named:d20b279b-4b32-4a6e-bc57-77146f9570de","claims":{"digest":"2KZRCW_1EC4yW9KO0WwLdMTL_9Ny10Efjgo8mdvrDyc"}}'
    creationTimestamp: "2026-12-26T17:36:18Z"
    generation: 1
    name: signin-daa76bcb588e9488c6e901e3760db67e
    resourceVersion: "241"
    uid: b2407fe5-1e49-4f6b-ae47-624d33b664f2
  spec:
    period: 8h
    requestedAt: "2026-12-26T17:36:18Z"
    role: view
    source: file
    subject: dave
    username: dave
  status:
    conditions:
    - lastTransitionTime: "2026-12-26T17:36:18Z"
      message: ""
      reason: Provisioned
      status: "True"
      type: Ready
    grants: view
    observedGeneration: 1
    phase: Ready
    serviceAccount: signin-ec1f8839c7e359e32cd88e09291acd1a
    validUntil: "2026-12-27T01:36:18Z"
- apiVersion: muster.internal/v1alpha1
  kind: SignIn
  metadata:
    annotations:
      muster.internal/login: '{"id":"key:_KHQ558WlzJybcDR8WXe0fByQRtRCXID5h2bBQcq82w","key":"_KHQ558WlzJybcDR8WXe0fByQRtRCXID5h2bBQcq82w","claims":{"publicKey":"MCowBQYDK2VwAyEA931a948XMDMsqmjy1a7bJXv4x7YY0oJP3pjkPxLZBv8="}}'
    creationTimestamp: "2026-12-26T17:36:17Z"
    generation: 1
    name: signin-f0ee2705b2c62793eacb07f19a8150ca
    resourceVersion: "237"
    uid: ff6c366f-2324-4731-b3fc-121ed444d5ea
  spec:
    grants:
    - period: 8h
      role: view
    - namespaces:
      - shop
      period: 1h
      role: edit
    period: 8h
    requestedAt: "2026-12-26T17:36:17Z"
    role: view
    source: file
    subject: carol
    username: carol
  status:
    conditions:
    - lastTransitionTime: "2026-12-26T17:36:17Z"
      message: ""
      reason: Provisioned
      status: "True"
      type: Ready
    grants: view; edit in shop
    observedGeneration: 1
    phase: Ready
    serviceAccount: signin-66b95c23ce9058825a0dfa02be92074f
    validUntil: "2026-12-27T01:36:17Z"
kind: List
metadata:
  resourceVersion: ""
