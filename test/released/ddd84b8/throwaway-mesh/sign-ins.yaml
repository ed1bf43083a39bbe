apiVersion: v1
items:
- apiVersion: muster.internal/v1alpha1
  kind: SignIn
  metadata:
    annotations:
      muster.internal/login: '{"id":"named:4c571211-de7b-449c-befc-0f2a48ccc93c","claims":{"digest":"2KZRCW_1EC4yW9KO0WwLdMTL_9Ny10Efjgo8mdvrDyc"},"readableName":"dave"}'
    creationTimestamp: "2027-01-03T03:34:08Z"
    generation: 1
    name: signin-2c2db47a707c2367e35f4d8a7908dc92
    resourceVersion: "251"
    uid: 3e59faa3-57e2-483b-839f-491e31ecd2ff
  spec:
    period: 8h
    requestedAt: "2027-01-03T03:34:08Z"
    role: view
    source: file
    subject: dave
    username: dave
  status:
    conditions:
    - lastTransitionTime: "2027-01-03T03:34:08Z"
      message: ""
      reason: Provisioned
      status: "True"
      type: Ready
    grants: view
    observedGeneration: 1
    phase: Ready
    serviceAccount: signin-dave-230339a0bd0173f8751b0f6ab86d0295
    validUntil: "2027-01-03T11:34:08Z"
- apiVersion: muster.internal/v1alpha1
  kind: SignIn
  metadata:
    annotations:
      muster.internal/login: '{"id":"key:WooVKrTjDDsTnldqDp-yxBMNeW0mwkqJAWP-emH3zSo","key":"WooVKrTjDDsTnldqDp-yxBMNeW0mwkqJAWP-emH3zSo","claims":{"publicKey":"MCowBQYDK2VwAyEASy+UtgWVy1Ht+aSuWWKuvYU66HH11aYXZqe2h99jX44="},"readableName":"carol"}'
    creationTimestamp: "2027-01-03T03:34:06Z"
    generation: 1
    name: signin-2fcaeca52e8c2bee70a8d4e4d4307e8c
    resourceVersion: "246"
    uid: 4399e238-36ce-4468-8a03-91a09251352e
  spec:
    grants:
    - period: 8h
      role: view
    - namespaces:
      - shop
      period: 1h
      role: edit
    period: 8h
    requestedAt: "2027-01-03T03:34:06Z"
    role: view
    source: file
    subject: carol
    username: carol
  status:
    conditions:
    - lastTransitionTime: "2027-01-03T03:34:07Z"
      message: ""
      reason: Provisioned
      status: "True"
      type: Ready
    grants: view; edit in shop
    observedGeneration: 1
    phase: Ready
    serviceAccount: signin-carol-a75704086f6ea0d22c23c960b62ee1f3
    validUntil: "2027-01-03T11:34:06Z"
kind: List
metadata:
  resourceVersion: ""
