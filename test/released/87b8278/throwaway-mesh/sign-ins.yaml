apiVersion: v1
items:
- apiVersion: muster.internal/v1alpha1
  kind: SignIn
  metadata:
    annotations:
      muster.internal/login: '{"id":"named:ab319c83-fa16-4799-b6f9-1a72395379dd","claims":{"digest":"2KZRCW_1EC4yW9KO0WwLdMTL_9Ny10Efjgo8mdvrDyc"},"readableName":"dave"}'
    creationTimestamp: "2027-01-01T05:03:59Z"
    generation: 1
    name: signin-cd03aa521dc26018c185e825cc594fee
    resourceVersion: "276"
    uid: f195618d-81e7-4546-871c-71d26b15306b
  spec:
    period: 8h
    requestedAt: "2027-01-01T05:03:59Z"
    role: view
    source: file
    subject: dave
    username: dave
  status:
    conditions:
    - lastTransitionTime: "2027-01-01T05:04:00Z"
      message: ""
      reason: Provisioned
      status: "True"
      type: Ready
    grants: view
    observedGeneration: 1
    phase: Ready
    serviceAccount: signin-dave-4678e87a0afaf12d5962e9949e43632d
    validUntil: "2027-01-01T13:03:59Z"
- apiVersion: muster.internal/v1alpha1
  kind: SignIn
  metadata:
    annotations:
      muster.internal/login: '{"id":"key:A2DxgErmcmFCGlRiNhdo885Eou0GS4f8SLDnV3uq8wg","key":"A2DxgErmcmFCGlRiNhdo885Eou0GS4f8SLDnV3uq8wg","claims":{"publicKey":"MCowBQYDK2VwAyEAKGXBEw6X6l1P2mww0yndKT9KhLQPTG5y34Q6XOb5u+I="},"readableName":"carol"}'
    creationTimestamp: "2027-01-01T05:03:51Z"
    generation: 1
    name: signin-fa39021451f4dc1f723d52587285e2aa
    resourceVersion: "270"
    uid: dc2af749-b694-4b97-adba-910dbde04e4b
  spec:
    grants:
    - period: 8h
      role: view
    - namespaces:
      - shop
      period: 1h
      role: edit
    period: 8h
    requestedAt: "2027-01-01T05:03:51Z"
    role: view
    source: file
    subject: carol
    username: carol
  status:
    conditions:
    - lastTransitionTime: "2027-01-01T05:03:51Z"
      message: ""
      reason: Provisioned
      status: "True"
      type: Ready
    grants: view; edit in shop
    observedGeneration: 1
    phase: Ready
    serviceAccount: signin-carol-0b30a438102bea6023b4ae24789fb372
    validUntil: "2027-01-01T13:03:51Z"
kind: List
metadata:
  resourceVersion: ""
