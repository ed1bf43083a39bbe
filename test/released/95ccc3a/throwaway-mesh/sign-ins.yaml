apiVersion: v1
items:
- apiVersion: muster.internal/v1alpha1
  kind: SignIn
  metadata:
    annotations:
      muster.internal/login: '{"id":"named:e03a8340-4099-4dff-90e9-14edcb1a2ad2","claims":{"digest":"2KZRCW_1EC4yW9KO0WwLdMTL_9Ny10Efjgo8mdvrDyc"},"readableName":"dave"}'
    creationTimestamp: "2027-01-09T17:37:34Z"
    generation: 1
    name: signin-ab1a16d474a3c0703af403539f4f88b5
    resourceVersion: "265"
    uid: 1677fbab-3e77-40df-b4bf-919cb2ba6ac7
  spec:
    period: 8h
    requestedAt: "2027-01-09T17:37:33Z"
    role: view
    source: file
    subject: dave
    username: dave
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T17:37:34Z"
      message: ""
      reason: Provisioned
      status: "True"
      type: Ready
    grants: view
    observedGeneration: 1
    phase: Ready
    serviceAccount: signin-dave-0f2942f721e863eafc3445505d8080b1
    validUntil: "2027-01-10T01:37:33Z"
- apiVersion: muster.internal/v1alpha1
  kind: SignIn
  metadata:
    annotations:
      muster.internal/login: '{"id":"key:Syy3XCduZXRaNAkowlSU3jFhLpULdJjGobQwhkvW24I","key":"Syy3XCduZXRaNAkowlSU3jFhLpULdJjGobQwhkvW24I","claims":{"publicKey":"MCowBQYDK2VwAyEAIWcTj7MbVy6pMJ9QnArOtQDWwDfBFqvDJbcKFTF6cLA="},"readableName":"carol"}'
    creationTimestamp: "2027-01-09T17:37:28Z"
    generation: 1
    name: signin-dfa1618e4af8a89d87c038616bb35695
    resourceVersion: "260"
    uid: 7c129519-f5fe-482f-b2c5-a6e11a64b243
  spec:
    grants:
    - period: 8h
      role: view
    - namespaces:
      - shop
      period: 1h
      role: edit
    period: 8h
    requestedAt: "2027-01-09T17:37:28Z"
    role: view
    source: file
    subject: carol
    username: carol
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T17:37:28Z"
      message: ""
      reason: Provisioned
      status: "True"
      type: Ready
    grants: view; edit in shop
    observedGeneration: 1
    phase: Ready
    serviceAccount: signin-carol-2188f42c9348ee1f3c1519678e3ff2c1
    validUntil: "2027-01-10T01:37:28Z"
kind: List
metadata:
  resourceVersion: ""
