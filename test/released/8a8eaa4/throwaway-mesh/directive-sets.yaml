apiVersion: v1
items:
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"policy","name":"","version":1798873931012,"content":"dXNlcnM6CiAgLSBuYW1lOiBhbGljZQogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBN3k4L2pXSmdqcWc1T0d6bVB4UUdOOUFCNGVGYzVhQ0w2cENWVTJuVjZmYz0KICAgIGdyYW50czoKICAgICAgLSByb2xlOiBtdXN0ZXItdmlldwogICAgICAgIHBlcmlvZDogOGgKICAtIG5hbWU6IGJvYgogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBRjNGOFN1dGtSOU5zbW1xM0dlTzRHRXBtMlVHdWNLQm5HYWN0K3plbEZDcz0KICAgIGdyb3VwczoKICAgICAgLSBkZXZlbG9wZXJzCiAgLSBuYW1lOiBjYXJvbAogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBQXpWS2RIaVVhUFJRSnd5bDNoYyt6alNRQ1llSEJna2M3WGpyYlpKOWlRcz0KICAgIGdyb3VwczoKICAgICAgLSBkZXZlbG9wZXJzCnJ1bGVzOgogIC0gd2hlbjoKICAgICAgZ3JvdXBzOiBkZXZlbG9wZXJzCiAgICBjbHVzdGVyczogZW52IGluIChkZXYscHJvZCkKICAgIGdyYW50czoKICAgICAgLSByb2xlOiB2aWV3CiAgICAgICAgcGVyaW9kOiA4aAogIC0gd2hlbjoKICAgICAgZ3JvdXBzOiBkZXZlbG9wZXJzCiAgICBncmFudHM6CiAgICAgIC0gcm9sZTogZWRpdAogICAgICAgIHBlcmlvZDogMWgKICAgICAgICBuYW1lc3BhY2VzOgogICAgICAgICAgLSBzaG9wCiAgICAgICAgY2x1c3RlcklkczoKICAgICAgICAgIC0gZXUK","signer":"MCowBQYDK2VwAyEA26FAf3WnMnld/o4nyvA4rb42s2ijnojc7ELmx1EBIpw=","signature":"A6pbzdVu4Mb1vb0EkAVJa3WeMBYEU+7g0XjE+jencixG6+cl2zBlR2+D94fWJ1BRrn61DwItBYRN32NDjgulDA=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-02T07:12:11Z"
    generation: 1
    name: policy
    resourceVersion: "224"
    uid: 30b0eb5f-1819-4dde-9ecf-98dfdfa76d96
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"block","name":"carol","version":1798873936242,"content":"eyJibG9ja2VkIjpmYWxzZSwic3ViamVjdHMiOlsiTUNvd0JRWURLMlZ3QXlFQUF6VktkSGlVYVBSUUp3eWwzaGMrempTUUNZZUhCZ2tjN1hqcmJaSjlpUXM9Il0sInNpbmNlIjoxNzk4ODczOTM0NDQ1fQ==","signer":"MCowBQYDK2VwAyEA26FAf3WnMnld/o4nyvA4rb42s2ijnojc7ELmx1EBIpw=","signature":"u1v/frXJhJ6dK311eDKU1IGygFnRikLZUK/c8PIwLa5WsS0h96nhI88C6/tzGq7YX2Y1/0bSkEaMlSS/caeFDA=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-02T07:12:14Z"
    generation: 2
    name: shard-1
    resourceVersion: "229"
    uid: f70d8cb5-71ac-4c97-b3d5-6f9de76f8767
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"us","version":1798873937495,"content":"eyJyZXZva2VkIjp0cnVlLCJpc3N1ZWQiOjE3OTg4NzAzMzY0ODB9","signer":"MCowBQYDK2VwAyEA26FAf3WnMnld/o4nyvA4rb42s2ijnojc7ELmx1EBIpw=","signature":"cEzCMPluXLXjGfbZCOlBA3A99xg90fJnKEJaqTBJofHv5U/T25kaK5ahFG2UeAkNdKGSDW40iGXdPb767H6qCw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-02T07:12:17Z"
    generation: 1
    name: shard-11
    resourceVersion: "230"
    uid: 25229dbf-83ea-4d70-bb03-989500fa649a
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"retirement","name":"MCowBQYDK2VwAyEAjDeQ8PLKPlOyR0xvqo1bc2ByKM+ekS55wbuldfVyr/0=","version":1798873946179,"content":"eyJyZXRpcmVkIjp0cnVlfQ==","signer":"MCowBQYDK2VwAyEA26FAf3WnMnld/o4nyvA4rb42s2ijnojc7ELmx1EBIpw=","signature":"aWGwJR7QHxCQqHlC4rnEleD3Vlrm3Ps8MUdqsUwn4+zy5GW5ZvyAL66DSjA1SBld/a80H0IM1QqJ9iDARxVGCQ=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-02T07:12:26Z"
    generation: 1
    name: shard-19
    resourceVersion: "238"
    uid: 380d83a9-d65b-43e9-a224-737c749206bd
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"block","name":"bob","version":1798873932684,"content":"eyJibG9ja2VkIjp0cnVlLCJzdWJqZWN0cyI6WyIwMHUxYTJiM2M0IiwiTUNvd0JRWURLMlZ3QXlFQUYzRjhTdXRrUjlOc21tcTNHZU80R0VwbTJVR3VjS0JuR2FjdCt6ZWxGQ3M9Il0sInNpbmNlIjoxNzk4ODczOTMyNjcyLCJyZWFzb24iOiJUSUNLRVQtNyJ9","signer":"MCowBQYDK2VwAyEAPiJg81NYj0FlP6B9WXjLv6JPNugHzRi7Xm7UFqlpalQ=","signature":"JQS859jUNJIpdQitg0TbG49xBxovTw/LzjQzyD3YSbPkYg/w/gZqxxxEQdN1QMjF54aKfvdWhCl23TqUxuzSDg=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-02T07:12:12Z"
    generation: 1
    name: shard-20
    resourceVersion: "226"
    uid: f2b2c383-b1ec-43f6-986a-5b6490a5c423
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"store","version":1798873940000,"content":"eyJyZXZva2VkIjpmYWxzZSwiZnJvbSI6MTc5ODg3MDMzOTAwMH0=","signer":"MCowBQYDK2VwAyEA26FAf3WnMnld/o4nyvA4rb42s2ijnojc7ELmx1EBIpw=","signature":"0rOOgrMaFrVqQBhoViAOOMbCaXiOU+DiIBHmMVb94AEqiH1p0GCowzyPBjLSGAsBF9VDzpHP2VBQSZn5SJI6Cw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-02T07:12:18Z"
    generation: 2
    name: shard-39
    resourceVersion: "232"
    uid: fd8cf1d2-7d00-479e-8cb5-7bc4048201fe
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"kiosk","version":1798873943043,"content":"eyJyZXZva2VkIjpmYWxzZSwiZnJvbSI6MTc5ODg3MDM0MTk5MCwicmVtb3ZlZCI6dHJ1ZX0=","signer":"MCowBQYDK2VwAyEA26FAf3WnMnld/o4nyvA4rb42s2ijnojc7ELmx1EBIpw=","signature":"mmUkQr7LDlr7SVzWupm6fhnR5ueij+4QRtsFakIKc724c9hR3FFo2xdo14I/TVFGgWWjkcpNFUQ1lxh6Sv9gAw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-02T07:12:23Z"
    generation: 1
    name: shard-44
    resourceVersion: "234"
    uid: e31d9eba-1f76-4ff9-bf51-e216aae3a3b7
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"certificate","name":"eu","version":1798873944810,"content":"eyJhZ2VudCI6Ik1JSUI2RENDQVk2Z0F3SUJBZ0lUVFZWVFZBR2kxVDRTZWZXdGVFdlRvMldPMFRBS0JnZ3Foa2pPUFFRREFqQTFNUTB3Q3dZRFZRUUtFd1JoWTIxbE1TUXdJZ1lEVlFRREV4dE5kWE4wWlhJZ1EwRWdNakF5Tnkwd01TMHdNaUE1TnpRMVlqZ3dIaGNOTWpjd01UQXlNRFl4TWpBd1doY05Namt3T1RJNE1EY3hNakkwV2pBUE1RMHdDd1lEVlFRS0V3UmhZMjFsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFUTZLbkc2UWZVdDlvVGQzY2RubGgxU2V3ckJsWXJUT0kxaVBiWXhWbExiQmdSeUFUNEdGcHVpc1FublNYN2l6NVFUeW0zaVhpSGVOcWNtY2RNV05jaXFPQm9qQ0JuekFNQmdOVkhSTUJBZjhFQWpBQU1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBZEJnTlZIU1VFRmpBVUJnZ3JCZ0VGQlFjREFRWUlLd1lCQlFVSEF3SXdJQVlEVlIwUkJCa3dGNFlWYzNCcFptWmxPaTh2WVdOdFpTOXViMlJsTDJWMU1CMEdBMVVkRGdRV0JCUjhaQWh3Y0cwZXV4eEM3dm5EbUxFQ0hVOUNoekFmQmdOVkhTTUVHREFXZ0JSYlJ3Z1dmZkE0RHVGT2h3NnBZdWxLN21TN3REQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpQnpuZDNZdUJ5YkU5VHkyTy9uUEREbWpGVnhXWUJEblY2NEsvNlhxUmJYbndJaEFMRWl6dEtLUzI5SFd2bzBidVVneWYwQ1pDdHF3eUE3VEt4bG02dWZEQS9VIiwiYXV0aFNlcnZlciI6Ik1JSUI3VENDQVpTZ0F3SUJBZ0lUVFZWVFZBR2kxVDRTZVhqdVZnbmZhdFd0anpBS0JnZ3Foa2pPUFFRREFqQTFNUTB3Q3dZRFZRUUtFd1JoWTIxbE1TUXdJZ1lEVlFRREV4dE5kWE4wWlhJZ1EwRWdNakF5Tnkwd01TMHdNaUE1TnpRMVlqZ3dIaGNOTWpjd01UQXlNRFl4TWpBd1doY05Namt3T1RJNE1EY3hNakkwV2pBUE1RMHdDd1lEVlFRS0V3UmhZMjFsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFYWhpYzRBVjcwMFJsWExxTk12bjBzTTR4RUdyM1YzdUMrK21pc3d1MkdkY2dzeHZhOHh3R1lVNVd6L2xFZm9oSDNWbUQxWEFmdGVEUG8wLzRLdEcyYWFPQnFEQ0JwVEFNQmdOVkhSTUJBZjhFQWpBQU1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBZEJnTlZIU1VFRmpBVUJnZ3JCZ0VGQlFjREFRWUlLd1lCQlFVSEF3SXdKZ1lEVlIwUkJCOHdIWVlWYzNCcFptWmxPaTh2WVdOdFpTOWhkWFJvTDJWMWh3Ui9BQUFCTUIwR0ExVWREZ1FXQkJSYjJGVzc1Wkl0d0tObUlZSU9EajZLVkRUQUdEQWZCZ05WSFNNRUdEQVdnQlJiUndnV2ZmQTREdUZPaHc2cFl1bEs3bVM3dERBS0JnZ3Foa2pPUFFRREFnTkhBREJFQWlCUmVZbkhneXgya3dMWU9PMFFBV1UvR2VaanVvQlVCQ2JmR0RZd1Ntckxqd0lnV1VlSkJqUFg1RllURzJpaEtCMWYyUG56Z3FYT2VMd3JqdnNGMzdTellpRT0ifQ==","signer":"MCowBQYDK2VwAyEA26FAf3WnMnld/o4nyvA4rb42s2ijnojc7ELmx1EBIpw=","signature":"pD0M9NU7cppNu+c4njQmZjhWjubbOqpYvVk/BO0bAnKJXQrzy8BwF7XOzRXDXhh5uT40NirhzBx4BO7wCkrAAA=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-02T07:12:24Z"
    generation: 1
    name: shard-58
    resourceVersion: "236"
    uid: 023ddba3-76b2-44f4-a3a2-ef0cde32c360
- apiVersion: muster.internal/v1alpha1
  directives: '{"mesh":"acme","members":[{"id":"lab","address":"127.0.0.1:20853","issuedAt":1798870324000}]}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-02T07:12:49Z"
    generation: 1
    name: value-addresses
    resourceVersion: "279"
    uid: 21fee158-c745-4ab5-bc55-8737f571157b
- apiVersion: muster.internal/v1alpha1
  directives: '{"agent":"MIIB6DCCAY6gAwIBAgITTVVTVAGi1T4SefWteEvTo2WO0TAKBggqhkjOPQQDAjA1MQ0wCwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMiA5NzQ1YjgwHhcNMjcwMTAyMDYxMjAwWhcNMjkwOTI4MDcxMjI0WjAPMQ0wCwYDVQQKEwRhY21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEQ6KnG6QfUt9oTd3cdnlh1SewrBlYrTOI1iPbYxVlLbBgRyAT4GFpuisQnnSX7iz5QTym3iXiHeNqcmcdMWNciqOBojCBnzAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggrBgEFBQcDAQYIKwYBBQUHAwIwIAYDVR0RBBkwF4YVc3BpZmZlOi8vYWNtZS9ub2RlL2V1MB0GA1UdDgQWBBR8ZAhwcG0euxxC7vnDmLECHU9ChzAfBgNVHSMEGDAWgBRbRwgWffA4DuFOhw6pYulK7mS7tDAKBggqhkjOPQQDAgNIADBFAiBznd3YuBybE9Ty2O/nPDDmjFVxWYBDnV64K/6XqRbXnwIhALEiztKKS29HWvo0buUgyf0CZCtqwyA7TKxlm6ufDA/U","authServer":"MIIB7TCCAZSgAwIBAgITTVVTVAGi1T4SeXjuVgnfatWtjzAKBggqhkjOPQQDAjA1MQ0wCwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMiA5NzQ1YjgwHhcNMjcwMTAyMDYxMjAwWhcNMjkwOTI4MDcxMjI0WjAPMQ0wCwYDVQQKEwRhY21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEahic4AV700RlXLqNMvn0sM4xEGr3V3uC++miswu2Gdcgsxva8xwGYU5Wz/lEfohH3VmD1XAfteDPo0/4KtG2aaOBqDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggrBgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRoL2V1hwR/AAABMB0GA1UdDgQWBBRb2FW75ZItwKNmIYIODj6KVDTAGDAfBgNVHSMEGDAWgBRbRwgWffA4DuFOhw6pYulK7mS7tDAKBggqhkjOPQQDAgNHADBEAiBReYnHgyx2kwLYOO0QAWU/GeZjuoBUBCbfGDYwSmrLjwIgWUeJBjPX5FYTG2ihKB1f2PnzgqXOeLwrjvsF37SzYiE="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-02T07:12:25Z"
    generation: 1
    name: value-certificates
    resourceVersion: "237"
    uid: f6766f10-b4d7-4d56-9a43-4ffb0d33d5f7
kind: List
metadata:
  resourceVersion: ""
