apiVersion: v1
items:
- apiVersion: muster.internal/v1alpha1
  kind: SignIn
  metadata:
    annotations:
      muster.internal/login: '{"id":"named:95975826-7036-4343-86bd-99afbbf9cb62","claims":{"digest":"2KZRCW_1EC4yW9KO0WwLdMTL_9Ny10Efjgo8mdvrDyc"},"readableName":"dave"}'
    creationTimestamp: "2026-12-31T12:20:33Z"
    generation: 1
    name: signin-43f4bf50b7c8bef5adaea6fd5d72f211
    resourceVersion: "247"
    uid: a380ef3e-814f-410f-b3a3-97c9a1ba2106
  spec:
    period: 8h
    requestedAt: "2026-12-31T12:20:33Z"
    role: view
    source: file
    subject: dave
    username: dave
  status:
    conditions:
    - lastTransitionTime: "2026-12-31T12:20:33Z"
      message: ""
      reason: Provisioned
      status: "True"
      type: Ready
    grants: view
    observedGeneration: 1
    phase: Ready
    serviceAccount: signin-dave-3fbd4338ec6c489e962caa8d654fe8cc
    validUntil: "2026-12-31T20:20:33Z"
- apiVersion: muster.internal/v1alpha1
  kind: SignIn
  metadata:
    annotations:
      muster.internal/login: '{"id":"key:OvL-qGPc93EEYRqgxfMkOkgQfUc1EGt9JfvTjryqWYE","key":"OvL-qGPc93EEYRqgxfMkOkgQfUc1EGt9JfvTjryqWYE","claims":{"publicKey":"MCowBQYDK2VwAyEA15d4vakSl3YhssCLVKHpRqVmyA0+3WG1KvHjl9QJbmE="},"readableName":"carol"}'
    creationTimestamp: "2026-12-31T12:20:32Z"
    generation: 1
    name: signin-bc15dd21669f994c8d7035ea9213c084
    resourceVersion: "243"
    uid: 5490ecb6-00cf-405e-879f-a6a9e788f0e9
  spec:
    grants:
    - period: 8h
      role: view
    - namespaces:
      - shop
      period: 1h
      role: edit
    period: 8h
    requestedAt: "2026-12-31T12:20:32Z"
    role: view
    source: file
    subject: carol
    username: carol
  status:
    conditions:
    - lastTransitionTime: "2026-12-31T12:20:32Z"
      message: ""
      reason: Provisioned
      status: "True"
      type: Ready
    grants: view; edit in shop
    observedGeneration: 1
    phase: Ready
    serviceAccount: signin-carol-007d2b5701ce9f8f61556bd1e1aaa387
    validUntil: "2026-12-31T20:20:32Z"
kind: List
metadata:
  resourceVersion: ""
