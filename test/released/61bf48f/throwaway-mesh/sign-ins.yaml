apiVersion: v1
items:
- apiVersion: muster.internal/v1alpha1
  kind: SignIn
  metadata:
    annotations:
      muster.internal/login: '{"id":"key:ylyl8rxkJzXuHa_o1U9GCUgwQTkv4C8T_peCpy531SY","key":"ylyl8rxkJzXuHa_o1U9GCUgwQTkv4C8T_peCpy531SY","claims":{"publicKey":"MCowBQYDK2VwAyEAuX3piLOa/dstCYvVfoUhrp2xvE6GPLov0HMxq1pGO/Q="},"readableName":"carol"}'
    creationTimestamp: "2027-01-08T18:24:57Z"
    generation: 1
    name: signin-461cbd2c481358d2875adfb4aa35fcab
    resourceVersion: "239"
    uid: 0da94f74-f8f5-4eef-848e-ac27c0ae11fd
  spec:
    grants:
    - period: 8h
      role: view
    - namespaces:
      - shop
      period: 1h
      role: edit
    period: 8h
    requestedAt: "2027-01-08T18:24:57Z"
    role: view
    source: file
    subject: carol
    username: carol
  status:
    conditions:
    - lastTransitionTime: "2027-01-08T18:24:57Z"
      message: ""
      reason: Provisioned
      status: "True"
      type: Ready
    grants: view; edit in shop
    observedGeneration: 1
    phase: Ready
    serviceAccount: signin-carol-1c233a0a8f7b7a368f0a2cd8e8296443
    validUntil: "2027-01-09T02:24:57Z"
- apiVersion: muster.internal/v1alpha1
  kind: SignIn
  metadata:
    annotations:
      muster.internal/login: '{"id":"named:47ce75d4-1e8c-46ea-8ffb-acb062cca8ae","claims":{"digest":"2KZRCW_1EC4yW9KO0WwLdMTL_9Ny10Efjgo8mdvrDyc"},"readableName":"dave"}'
    creationTimestamp: "2027-01-08T18:24:58Z"
    generation: 1
    name: signin-fb29b6e030055904f53c0870102337ab
    resourceVersion: "243"
    uid: e1a81728-5bb2-4304-abe9-a7f6fbbd409d
  spec:
    period: 8h
    requestedAt: "2027-01-08T18:24:58Z"
    role: view
    source: file
    subject: dave
    username: dave
  status:
    conditions:
    - lastTransitionTime: "2027-01-08T18:24:58Z"
      message: ""
      reason: Provisioned
      status: "True"
      type: Ready
    grants: view
    observedGeneration: 1
    phase: Ready
    serviceAccount: signin-dave-c445c9b70527250b4cf57b3a031769bd
    validUntil: "2027-01-09T02:24:58Z"
kind: List
metadata:
  resourceVersion: ""
