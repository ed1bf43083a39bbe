apiVersion: v1
items:
- apiVersion: muster.internal/v1alpha1
  kind: SignIn
  metadata:
    annotations:
      muster.internal/login: '{"id":"key:lr4o-GK08o2w6FUWLaOuZ_SQOUGo27IXzJ3PDONj3-4","key":"lr4o-GK08o2w6FUWLaOuZ_SQOUGo27IXzJ3PDONj3-4","claims":{"publicKey":"MCowBQYDK2VwAyEAu8cO9DpTF+JFFO/Y6xphzGhueadtkTzFojzRGFIG1kU="},"readableName":"carol"}'
    creationTimestamp: "2027-01-10T07:44:23Z"
    generation: 1
    name: signin-65cab0d78238dd5cbd375352ef771ff3
    resourceVersion: "240"
    uid: 15248df9-03c9-4193-b67f-0b79f026db26
  spec:
    grants:
    - period: 8h
      role: view
    - namespaces:
      - shop
      period: 1h
      role: edit
    period: 8h
    requestedAt: "2027-01-10T07:44:23Z"
    role: view
    source: file
    subject: carol
    username: carol
  status:
    conditions:
    - lastTransitionTime: "2027-01-10T07:44:23Z"
      message: ""
      reason: Provisioned
      status: "True"
      type: Ready
    grants: view; edit in shop
    observedGeneration: 1
    phase: Ready
    serviceAccount: signin-carol-33a9fafb865fea25bf78b059461291c5
    validUntil: "2027-01-10T15:44:23Z"
- apiVersion: muster.internal/v1alpha1
  kind: SignIn
  metadata:
    annotations:
      muster.internal/login: '{"id":"named:a22a9543-87e9-494a-8515-b0e0c18be22c","claims":{"digest":"2KZRCW_1EC4yW9KO0WwLdMTL_9Ny10Efjgo8mdvrDyc"},"readableName":"dave"}'
    creationTimestamp: "2027-01-10T07:44:23Z"
    generation: 1
    name: signin-bb0683d6be6a346d86e2201ff389a4c0
    resourceVersion: "244"
    uid: 1ced7ed0-c459-4622-8830-528af44070aa
  spec:
    period: 8h
    requestedAt: "2027-01-10T07:44:23Z"
    role: view
    source: file
    subject: dave
    username: dave
  status:
    conditions:
    - lastTransitionTime: "2027-01-10T07:44:23Z"
      message: ""
      reason: Provisioned
      status: "True"
      type: Ready
    grants: view
    observedGeneration: 1
    phase: Ready
    serviceAccount: signin-dave-aedd19c19135163c3531d4a785ecb000
    validUntil: "2027-01-10T15:44:23Z"
kind: List
metadata:
  resourceVersion: ""
