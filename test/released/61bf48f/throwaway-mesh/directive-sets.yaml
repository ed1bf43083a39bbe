apiVersion: v1
items:
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"policy","name":"","version":1799432689898,"content":"dXNlcnM6CiAgLSBuYW1lOiBhbGljZQogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBRWE1WWs2Z2x0V3FUOG1ENmY3QXdNNTZwcGRGci9rdGUycVoyd3ozaUJqOD0KICAgIGdyYW50czoKICAgICAgLSByb2xlOiBtdXN0ZXItdmlldwogICAgICAgIHBlcmlvZDogOGgKICAtIG5hbWU6IGJvYgogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBYzFFSmpRenZnb3d3YktUVlU3RjZHU044WTZWaFFsN3Q5akZVOWQ5RmVIcz0KICAgIGdyb3VwczoKICAgICAgLSBkZXZlbG9wZXJzCiAgLSBuYW1lOiBjYXJvbAogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBdVgzcGlMT2EvZHN0Q1l2VmZvVWhycDJ4dkU2R1BMb3YwSE14cTFwR08vUT0KICAgIGdyb3VwczoKICAgICAgLSBkZXZlbG9wZXJzCnJ1bGVzOgogIC0gd2hlbjoKICAgICAgZ3JvdXBzOiBkZXZlbG9wZXJzCiAgICBjbHVzdGVyczogZW52IGluIChkZXYscHJvZCkKICAgIGdyYW50czoKICAgICAgLSByb2xlOiB2aWV3CiAgICAgICAgcGVyaW9kOiA4aAogIC0gd2hlbjoKICAgICAgZ3JvdXBzOiBkZXZlbG9wZXJzCiAgICBncmFudHM6CiAgICAgIC0gcm9sZTogZWRpdAogICAgICAgIHBlcmlvZDogMWgKICAgICAgICBuYW1lc3BhY2VzOgogICAgICAgICAgLSBzaG9wCiAgICAgICAgY2x1c3RlcklkczoKICAgICAgICAgIC0gZXUK","signer":"MCowBQYDK2VwAyEAThUUNm2w5gFXNVErT4SzaWJgxoMmRudZOnyI+HG/Suc=","signature":"FUo0yRspPDE9rZYuHpJaSWCtFAdLB8arJyXPYyCZEc3OOUgcweFHzyLdTytk5mgb3G1aaUXGOQCZMpn8Snt6Aw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-08T18:24:49Z"
    generation: 1
    name: policy
    resourceVersion: "222"
    uid: 69a8299e-691f-4b06-bee7-8e63e8bd556a
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"block","name":"carol","version":1799432691930,"content":"eyJibG9ja2VkIjpmYWxzZSwic3ViamVjdHMiOlsiTUNvd0JRWURLMlZ3QXlFQXVYM3BpTE9hL2RzdENZdlZmb1VocnAyeHZFNkdQTG92MEhNeHExcEdPL1E9Il0sInNpbmNlIjoxNzk5NDMyNjkxMzE4fQ==","signer":"MCowBQYDK2VwAyEAThUUNm2w5gFXNVErT4SzaWJgxoMmRudZOnyI+HG/Suc=","signature":"FiFX7a1hYEhOcpJVMozIHsj/EcYLWjQgiASc6EDLmljMYDMRj14ASHR1h6vLjpPS76srgDPiL/6aKngMQrgbCQ=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-08T18:24:51Z"
    generation: 2
    name: shard-1
    resourceVersion: "226"
    uid: bd8877b8-06ec-4a5c-a0ea-2323cc3840b0
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"us","version":1799432692616,"content":"eyJyZXZva2VkIjp0cnVlLCJpc3N1ZWQiOjE3OTk0MjkwOTE2MTF9","signer":"MCowBQYDK2VwAyEAThUUNm2w5gFXNVErT4SzaWJgxoMmRudZOnyI+HG/Suc=","signature":"HGtPQcN9VdwxD3PIzC/xj25x0ItC2q9t2zeZucYr+eeaAYH/1DYQcULqTLEBNVpxN/W6DeESXRj7nPLCmiJnDQ=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-08T18:24:52Z"
    generation: 1
    name: shard-11
    resourceVersion: "227"
    uid: d8433d79-acd8-48c3-b7fa-3552a47fc6b2
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"block","name":"bob","version":1799432690679,"content":"eyJibG9ja2VkIjp0cnVlLCJzdWJqZWN0cyI6WyIwMHUxYTJiM2M0IiwiTUNvd0JRWURLMlZ3QXlFQWMxRUpqUXp2Z293d2JLVFZVN0Y2R1NOOFk2VmhRbDd0OWpGVTlkOUZlSHM9Il0sInNpbmNlIjoxNzk5NDMyNjkwNjcyLCJyZWFzb24iOiJUSUNLRVQtNyJ9","signer":"MCowBQYDK2VwAyEAjLfU2KqHSDMLpZ60Wn6wuqHNV48L0p4WSn81Z2oZu38=","signature":"DfdmR3WEaQTaDE5Jb6lc4qykayB57hM+K4gUxLPqhUmFGKZVM62ZCxzMxb5P6+hDNRehoYeRW7YR9ViYv4b9Ag=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-08T18:24:50Z"
    generation: 1
    name: shard-20
    resourceVersion: "223"
    uid: 551ab073-958b-4413-aa28-503957a57044
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"store","version":1799432694000,"content":"eyJyZXZva2VkIjpmYWxzZSwiZnJvbSI6MTc5OTQyOTA5MzAwMH0=","signer":"MCowBQYDK2VwAyEAThUUNm2w5gFXNVErT4SzaWJgxoMmRudZOnyI+HG/Suc=","signature":"HQX/ZAdKBF7GSLQpftAk/joeRslWsbAHeI8Y1tJGtFtD98G6CFjb67BMtc543kUdGHQMZHZMvKHaLylrx/BsBg=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-08T18:24:53Z"
    generation: 2
    name: shard-39
    resourceVersion: "230"
    uid: f87fe926-b514-4663-9ef1-8bb8bf43ebe9
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"kiosk","version":1799432695129,"content":"eyJyZXZva2VkIjpmYWxzZSwiZnJvbSI6MTc5OTQyOTA5NDEyNCwicmVtb3ZlZCI6dHJ1ZX0=","signer":"MCowBQYDK2VwAyEAThUUNm2w5gFXNVErT4SzaWJgxoMmRudZOnyI+HG/Suc=","signature":"ZuLw4NsH38OI8cjMALdCBJMaKegTC43YZttqmgwVp0krqmwU+jMnh0UiEMJ6gaDqAtzBBPjSC6Snzh91bEYuAA=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-08T18:24:55Z"
    generation: 1
    name: shard-44
    resourceVersion: "231"
    uid: f1afea94-1f44-4013-a413-135db7b5d86d
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"certificate","name":"eu","version":1799432695967,"content":"eyJhZ2VudCI6Ik1JSUI2RENDQVk2Z0F3SUJBZ0lUVFZWVFZBR2k5b3Z3YVFlclYvS2M4czRRY2pBS0JnZ3Foa2pPUFFRREFqQTFNUTB3Q3dZRFZRUUtFd1JoWTIxbE1TUXdJZ1lEVlFRREV4dE5kWE4wWlhJZ1EwRWdNakF5Tnkwd01TMHdPQ0JtWVdOak1qRXdIaGNOTWpjd01UQTRNVGN5TkRRMldoY05Namt4TURBME1UZ3lORFUxV2pBUE1RMHdDd1lEVlFRS0V3UmhZMjFsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFTFhicGc5OVVUMmtVSllzUUVRckMzazlVUitkelhEc24xWGVRaHUvZ1BtTmhNdDZHNVpwZjhTeDR5SDBlQ2pUU2pza2RKMHI3bCtKaU0yY1FhbHdwYUtPQm9qQ0JuekFNQmdOVkhSTUJBZjhFQWpBQU1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBZEJnTlZIU1VFRmpBVUJnZ3JCZ0VGQlFjREFRWUlLd1lCQlFVSEF3SXdJQVlEVlIwUkJCa3dGNFlWYzNCcFptWmxPaTh2WVdOdFpTOXViMlJsTDJWMU1CMEdBMVVkRGdRV0JCUU9ZWkk3RVRGcHNPcDI1c0g2TkRoSmVyYU1MVEFmQmdOVkhTTUVHREFXZ0JSdjlpTG5UODNxa1lQRnpaZ0srL1VBVW8zZ3pUQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpQlpnTjltWTlmSkx1b0wveWNsTWRKNHJyUGYvaTVLK1RRNEd0eGhxVFRPR0FJaEFKZWc4RUFFK1MwekcrYnhITmZCY3Nvc2Q4UVdkeDBEVmVRK1RwWjQ5bUJKIiwiYXV0aFNlcnZlciI6Ik1JSUI3ekNDQVpTZ0F3SUJBZ0lUVFZWVFZBR2k5b3Z3YVdhcXN6dHo2b2NyTmpBS0JnZ3Foa2pPUFFRREFqQTFNUTB3Q3dZRFZRUUtFd1JoWTIxbE1TUXdJZ1lEVlFRREV4dE5kWE4wWlhJZ1EwRWdNakF5Tnkwd01TMHdPQ0JtWVdOak1qRXdIaGNOTWpjd01UQTRNVGN5TkRRMldoY05Namt4TURBME1UZ3lORFUxV2pBUE1RMHdDd1lEVlFRS0V3UmhZMjFsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFbGxCREtnNVB5YVVJK2FGSys4amlqK1J5Q05QTHFTbGtwV1Fuc3o3cUhWd3FjRUJad1JuZGJFVFRjVVVMYnQyT3pUYXptMTdwK1A1TGgzckx0VjlkYWFPQnFEQ0JwVEFNQmdOVkhSTUJBZjhFQWpBQU1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBZEJnTlZIU1VFRmpBVUJnZ3JCZ0VGQlFjREFRWUlLd1lCQlFVSEF3SXdKZ1lEVlIwUkJCOHdIWVlWYzNCcFptWmxPaTh2WVdOdFpTOWhkWFJvTDJWMWh3Ui9BQUFCTUIwR0ExVWREZ1FXQkJTbDZQeEZXdkxwd1RvRnI4WHV1K0U0dm1ISVhEQWZCZ05WSFNNRUdEQVdnQlJ2OWlMblQ4M3FrWVBGelpnSysvVUFVbzNnelRBS0JnZ3Foa2pPUFFRREFnTkpBREJHQWlFQXJObE9LcXJzMmRrbzNsWmJzS3hWOTVPeEVobk4wLzNobTF5dmtIbXNvQWtDSVFEZEVTWEdUZ0VBY0NrZW92a3FqZGRKTGkvZ0RQNnN5Njkwd1ZhbCtnYWFzdz09In0=","signer":"MCowBQYDK2VwAyEAThUUNm2w5gFXNVErT4SzaWJgxoMmRudZOnyI+HG/Suc=","signature":"vl76ITFNuzxf/4e5+yOJKi86NDsoVfDwAB40U3BC3lN+keppE3glAGN+FFo+dM9s4WAgEBeFZWrmLZns4aKABg=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-08T18:24:55Z"
    generation: 1
    name: shard-58
    resourceVersion: "232"
    uid: 2ff4d888-eb9d-40c3-92d1-b62218abe5fc
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"retirement","name":"MCowBQYDK2VwAyEA31K1apNuo0+np/yO80B3FMWth1GBLCOI5pIhugOxOAg=","version":1799432696765,"content":"eyJyZXRpcmVkIjp0cnVlfQ==","signer":"MCowBQYDK2VwAyEAThUUNm2w5gFXNVErT4SzaWJgxoMmRudZOnyI+HG/Suc=","signature":"WqLgU9DeyEXOOzWLt9SaFMysrlpaK9dGVRBxvGGEuHcWzC4PDtjlErPknyDJEuE2GOpi933fYh3wUiuHZCQRBA=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-08T18:24:56Z"
    generation: 1
    name: shard-6
    resourceVersion: "234"
    uid: bd7ddc28-35f9-45e2-b2f8-f371004a0538
- apiVersion: muster.internal/v1alpha1
  directives: '{"mesh":"acme","members":[{"id":"lab","address":"127.0.0.1:29797","issuedAt":1799429088000}]}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-08T18:25:09Z"
    generation: 1
    name: value-addresses
    resourceVersion: "283"
    uid: b0e09b5c-b0cc-4b32-a95d-0c0035aef005
- apiVersion: muster.internal/v1alpha1
  directives: '{"agent":"MIIB6DCCAY6gAwIBAgITTVVTVAGi9ovwaQerV/Kc8s4QcjAKBggqhkjOPQQDAjA1MQ0wCwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOCBmYWNjMjEwHhcNMjcwMTA4MTcyNDQ2WhcNMjkxMDA0MTgyNDU1WjAPMQ0wCwYDVQQKEwRhY21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAELXbpg99UT2kUJYsQEQrC3k9UR+dzXDsn1XeQhu/gPmNhMt6G5Zpf8Sx4yH0eCjTSjskdJ0r7l+JiM2cQalwpaKOBojCBnzAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggrBgEFBQcDAQYIKwYBBQUHAwIwIAYDVR0RBBkwF4YVc3BpZmZlOi8vYWNtZS9ub2RlL2V1MB0GA1UdDgQWBBQOYZI7ETFpsOp25sH6NDhJeraMLTAfBgNVHSMEGDAWgBRv9iLnT83qkYPFzZgK+/UAUo3gzTAKBggqhkjOPQQDAgNIADBFAiBZgN9mY9fJLuoL/yclMdJ4rrPf/i5K+TQ4GtxhqTTOGAIhAJeg8EAE+S0zG+bxHNfBcsosd8QWdx0DVeQ+TpZ49mBJ","authServer":"MIIB7zCCAZSgAwIBAgITTVVTVAGi9ovwaWaqsztz6ocrNjAKBggqhkjOPQQDAjA1MQ0wCwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOCBmYWNjMjEwHhcNMjcwMTA4MTcyNDQ2WhcNMjkxMDA0MTgyNDU1WjAPMQ0wCwYDVQQKEwRhY21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEllBDKg5PyaUI+aFK+8jij+RyCNPLqSlkpWQnsz7qHVwqcEBZwRndbETTcUULbt2OzTazm17p+P5Lh3rLtV9daaOBqDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggrBgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRoL2V1hwR/AAABMB0GA1UdDgQWBBSl6PxFWvLpwToFr8Xuu+E4vmHIXDAfBgNVHSMEGDAWgBRv9iLnT83qkYPFzZgK+/UAUo3gzTAKBggqhkjOPQQDAgNJADBGAiEArNlOKqrs2dko3lZbsKxV95OxEhnN0/3hm1yvkHmsoAkCIQDdESXGTgEAcCkeovkqjddJLi/gDP6sy690wVal+gaasw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-08T18:24:56Z"
    generation: 1
    name: value-certificates
    resourceVersion: "233"
    uid: 1db35f62-08aa-4db7-b296-f9dfe6ae17cd
kind: List
metadata:
  resourceVersion: ""
