apiVersion: v1
items:
- apiVersion: muster.internal/v1alpha1
  kind: SignIn
  metadata:
    annotations:
      muster.internal/login: '{"id":"named:118db67c-a579-4156-8b79-72924699b162","claims":{"digest":"2KZRCW_1EC4yW9KO0WwLdMTL_9Ny10Efjgo8mdvrDyc"},"readableName":"dave"}'
    creationTimestamp: "2027-01-02T07:12:29Z"
    generation: 1
    name: signin-6eb558b57cc417333d8da8d004821d6a
    resourceVersion: "247"
    uid: bf135b3e-53bd-48f2-a89e-cf0b92adead8
  spec:
    period: 8h
    requestedAt: "2027-01-02T07:12:29Z"
    role: view
    source: file
    subject: dave
    username: dave
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:12:29Z"
      message: ""
      reason: Provisioned
      status: "True"
      type: Ready
    grants: view
    observedGeneration: 1
    phase: Ready
    serviceAccount: signin-dave-ce080d4956c60c13986b4055182f3475
    validUntil: "2027-01-02T15:12:29Z"
- apiVersion: muster.internal/v1alpha1
  kind: SignIn
  metadata:
    annotations:
      muster.internal/login: '{"id":"key:hISvL3Ffn6t6uff9IRJjgJ_kZ9AKM_AtpRYNua3c2Fs","key":"hISvL3Ffn6t6uff9IRJjgJ_kZ9AKM_AtpRYNua3c2Fs","claims":{"publicKey":"MCowBQYDK2VwAyEAAzVKdHiUaPRQJwyl3hc+zjSQCYeHBgkc7XjrbZJ9iQs="},"readableName":"carol"}'
    creationTimestamp: "2027-01-02T07:12:28Z"
    generation: 1
    name: signin-7b464eb9c3a2cf80d331ce0951d97e25
    resourceVersion: "243"
    uid: 4e7c5e15-4a23-4971-967f-67e728c792b1
  spec:
    grants:
    - period: 8h
      role: view
    - namespaces:
      - shop
      period: 1h
      role: edit
    period: 8h
    requestedAt: "2027-01-02T07:12:28Z"
    role: view
    source: file
    subject: carol
    username: carol
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:12:28Z"
      message: ""
      reason: Provisioned
      status: "True"
      type: Ready
    grants: view; edit in shop
    observedGeneration: 1
    phase: Ready
    serviceAccount: signin-carol-ce02ef1a90e9d7c1d66f22627e805820
    validUntil: "2027-01-02T15:12:28Z"
kind: List
metadata:
  resourceVersion: ""
