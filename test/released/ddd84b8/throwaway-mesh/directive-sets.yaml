apiVersion: v1
items:
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"policy","name":"","version":1798947222140,"content":"dXNlcnM6CiAgLSBuYW1lOiBhbGljZQogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBajVOSTI5U0cyOEU4a0hpL0VHTCtXeWZ5ejhPbFo1Y2tWRVpqZDVoZW5Ndz0KICAgIGdyYW50czoKICAgICAgLSByb2xlOiBtdXN0ZXItdmlldwogICAgICAgIHBlcmlvZDogOGgKICAtIG5hbWU6IGJvYgogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBempHYmt4ekZEWlBkaWpKZ0lFSHREOWt6dXNsWXdnVjlxRk9RNy9nU0hZZz0KICAgIGdyb3VwczoKICAgICAgLSBkZXZlbG9wZXJzCiAgLSBuYW1lOiBjYXJvbAogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBU3krVXRnV1Z5MUh0K2FTdVdXS3V2WVU2NkhIMTFhWVhacWUyaDk5alg0ND0KICAgIGdyb3VwczoKICAgICAgLSBkZXZlbG9wZXJzCnJ1bGVzOgogIC0gd2hlbjoKICAgICAgZ3JvdXBzOiBkZXZlbG9wZXJzCiAgICBjbHVzdGVyczogZW52IGluIChkZXYscHJvZCkKICAgIGdyYW50czoKICAgICAgLSByb2xlOiB2aWV3CiAgICAgICAgcGVyaW9kOiA4aAogIC0gd2hlbjoKICAgICAgZ3JvdXBzOiBkZXZlbG9wZXJzCiAgICBncmFudHM6CiAgICAgIC0gcm9sZTogZWRpdAogICAgICAgIHBlcmlvZDogMWgKICAgICAgICBuYW1lc3BhY2VzOgogICAgICAgICAgLSBzaG9wCiAgICAgICAgY2x1c3RlcklkczoKICAgICAgICAgIC0gZXUK","signer":"MCowBQYDK2VwAyEA9bYiLTDzOZZldXav7EaCMofB0CxAhqNbHl53cP5HKF4=","signature":"T71diZXjMg0tEabWuPI/LT5QiYMro039PjMYkriT52AoKDPJ5ijPIquLST2nH1uY7WhtfcnwsvCPBLpDCy+tAA=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-03T03:33:42Z"
    generation: 1
    name: policy
    resourceVersion: "226"
    uid: 25dae48a-1063-4e29-9e68-050de2e10eca
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"block","name":"carol","version":1798947226823,"content":"eyJibG9ja2VkIjpmYWxzZSwic3ViamVjdHMiOlsiTUNvd0JRWURLMlZ3QXlFQVN5K1V0Z1dWeTFIdCthU3VXV0t1dllVNjZISDExYVlYWnFlMmg5OWpYNDQ9Il0sInNpbmNlIjoxNzk4OTQ3MjI1MzAzfQ==","signer":"MCowBQYDK2VwAyEA9bYiLTDzOZZldXav7EaCMofB0CxAhqNbHl53cP5HKF4=","signature":"9LpwqTye0iC+eUuR7OiswoTzMModcmf0UdicVgXK5LfDo1vmL7X2JSgyXLgWKHIxgacZn2GODp7NTTYuMOx+AQ=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-03T03:33:45Z"
    generation: 2
    name: shard-1
    resourceVersion: "230"
    uid: aed02eed-e77a-475b-8420-33af405a7ffa
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"us","version":1798947228017,"content":"eyJyZXZva2VkIjp0cnVlLCJpc3N1ZWQiOjE3OTg5NDM2MjY5OTZ9","signer":"MCowBQYDK2VwAyEA9bYiLTDzOZZldXav7EaCMofB0CxAhqNbHl53cP5HKF4=","signature":"LmkqAEtq4f4YzqIz+qRmW/Yr5B3LND7WXNYk0iTDqb3/9lWPMfZcqTjF/Aq/+opk3/F0iXrYgEsT8FLQY+8hAg=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-03T03:33:48Z"
    generation: 1
    name: shard-11
    resourceVersion: "232"
    uid: 19dd09e7-7255-42ee-b8c7-41f49a60eef5
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"block","name":"bob","version":1798947223703,"content":"eyJibG9ja2VkIjp0cnVlLCJzdWJqZWN0cyI6WyIwMHUxYTJiM2M0IiwiTUNvd0JRWURLMlZ3QXlFQXpqR2JreHpGRFpQZGlqSmdJRUh0RDlrenVzbFl3Z1Y5cUZPUTcvZ1NIWWc9Il0sInNpbmNlIjoxNzk4OTQ3MjIzNjU2LCJyZWFzb24iOiJUSUNLRVQtNyJ9","signer":"MCowBQYDK2VwAyEAbBbdbtDG5c7c072WXVgE8omXQkqiKHDX/cuQkLmzskE=","signature":"1sfRi9YISXtYms39Ptojk7mVy4R4eeVGYdj5bxKbl2rvxfA8tH2E6iZ2Kc3mzAfKFZgDj6SMk4FggpPWEQhzBA=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-03T03:33:43Z"
    generation: 1
    name: shard-20
    resourceVersion: "227"
    uid: 0e5fbc7d-d5a7-4016-8e34-65839906a120
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"retirement","name":"MCowBQYDK2VwAyEA3xyS2luNDGkOd95sa2K+8gSSeWM4naO/U9d9hjPCWcI=","version":1798947242582,"content":"eyJyZXRpcmVkIjp0cnVlfQ==","signer":"MCowBQYDK2VwAyEA9bYiLTDzOZZldXav7EaCMofB0CxAhqNbHl53cP5HKF4=","signature":"WBC33A2hmjD8MAAhHZs2THWq3bK9yC4orraRp8pFzz2T0vkjVhevpSei2GABUZRAJzfbOdgkpjepzs7ukYmMCQ=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-03T03:34:02Z"
    generation: 1
    name: shard-28
    resourceVersion: "240"
    uid: 0c41d85d-0cee-4237-bb82-55d99b6ee7cf
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"store","version":1798947233000,"content":"eyJyZXZva2VkIjpmYWxzZSwiZnJvbSI6MTc5ODk0MzYzMjAwMH0=","signer":"MCowBQYDK2VwAyEA9bYiLTDzOZZldXav7EaCMofB0CxAhqNbHl53cP5HKF4=","signature":"TCQQPjmgrHmk+I6b9REliMR+GUF3wcd2MTY3/yga2oz//rMoj+eAyGsSw7S4JgAxCMv7yfV8+Jqd/duDuLPaCg=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-03T03:33:50Z"
    generation: 2
    name: shard-39
    resourceVersion: "234"
    uid: 89fcccb6-327b-47a0-879b-2ea311f1ac5f
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"kiosk","version":1798947236316,"content":"eyJyZXZva2VkIjpmYWxzZSwiZnJvbSI6MTc5ODk0MzYzNTI5MiwicmVtb3ZlZCI6dHJ1ZX0=","signer":"MCowBQYDK2VwAyEA9bYiLTDzOZZldXav7EaCMofB0CxAhqNbHl53cP5HKF4=","signature":"IcnOJ8aUzs1wOhlUeuu06k0Q2y8HOdnEw8EvN0Y5h9OBLIYrXIcbhvvMJdc/GOjh0VHaH7ew5lQoKSnMd+0LAA=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-03T03:33:56Z"
    generation: 1
    name: shard-44
    resourceVersion: "235"
    uid: d30fe62a-3e73-498f-aac0-941a922a270d
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"certificate","name":"eu","version":1798947238904,"content":"eyJhZ2VudCI6Ik1JSUI2RENDQVk2Z0F3SUJBZ0lUVFZWVFZBR2kyWnh5U2VyVXpMbEt4TkJ0T3pBS0JnZ3Foa2pPUFFRREFqQTFNUTB3Q3dZRFZRUUtFd1JoWTIxbE1TUXdJZ1lEVlFRREV4dE5kWE4wWlhJZ1EwRWdNakF5Tnkwd01TMHdNeUF5WkRnNVl6RXdIaGNOTWpjd01UQXpNREl6TXpJNFdoY05Namt3T1RJNU1ETXpNelU0V2pBUE1RMHdDd1lEVlFRS0V3UmhZMjFsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFaGREdG5wUzZYcUVvckZsV1dpTVNvKy8rQVpxT0JFNE16dmU4aTVubFdUOUNnVnFFb25LOFYwcng0cUsvWXk2UXFTUHNvak0wd3FDZE82U3NoRCt6ZmFPQm9qQ0JuekFNQmdOVkhSTUJBZjhFQWpBQU1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBZEJnTlZIU1VFRmpBVUJnZ3JCZ0VGQlFjREFRWUlLd1lCQlFVSEF3SXdJQVlEVlIwUkJCa3dGNFlWYzNCcFptWmxPaTh2WVdOdFpTOXViMlJsTDJWMU1CMEdBMVVkRGdRV0JCVDkvV0hlZ0V1UUMydnFyMW5vdVorSDZOZ1RwREFmQmdOVkhTTUVHREFXZ0JTTFlvUkZpR0VaSGtGZ3hweUFQOFJUdUdMY2pqQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpRUE0TjdFQjdZekhyR3VJeWdsQXE2S2s0ZEhXOGRhVkljY0tHSDRaRG9sTTdRQ0lCZUoyN25MTEQrUE80STRBdks2WDh5YmJBV0lMQ3J6RThpaG9IZUY3U1hGIiwiYXV0aFNlcnZlciI6Ik1JSUI3akNDQVpTZ0F3SUJBZ0lUVFZWVFZBR2kyWnh5U1hPU1ZJdXdNSmxOSlRBS0JnZ3Foa2pPUFFRREFqQTFNUTB3Q3dZRFZRUUtFd1JoWTIxbE1TUXdJZ1lEVlFRREV4dE5kWE4wWlhJZ1EwRWdNakF5Tnkwd01TMHdNeUF5WkRnNVl6RXdIaGNOTWpjd01UQXpNREl6TXpJNFdoY05Namt3T1RJNU1ETXpNelU0V2pBUE1RMHdDd1lEVlFRS0V3UmhZMjFsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFckFiVUpoWVp2bGRaUzRWZWJ0VmRMY3JDZmlFUlNwS3VjYVZhUzFwbnV3MG1rWXVZeXE3VTdsMjV6aGd0b0VBZGFzWUpqQVRnTG5SQjRwb09KYlhYa3FPQnFEQ0JwVEFNQmdOVkhSTUJBZjhFQWpBQU1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBZEJnTlZIU1VFRmpBVUJnZ3JCZ0VGQlFjREFRWUlLd1lCQlFVSEF3SXdKZ1lEVlIwUkJCOHdIWVlWYzNCcFptWmxPaTh2WVdOdFpTOWhkWFJvTDJWMWh3Ui9BQUFCTUIwR0ExVWREZ1FXQkJSMk1JZG5DQWxqSUNxNlR0cVMyeFB1WkJsTWhUQWZCZ05WSFNNRUdEQVdnQlNMWW9SRmlHRVpIa0ZneHB5QVA4UlR1R0xjampBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlCdEtTR0N5VkJxRzZwcUFmRkhZWkFESDJPcUdDUytVaFJQSjFJNnY5NTJNUUloQU1uOEpyWFBINUt3OVZaTlM4L2ZUQWpmeG92SllzY3k2NGUwK1JEYWNGZWoifQ==","signer":"MCowBQYDK2VwAyEA9bYiLTDzOZZldXav7EaCMofB0CxAhqNbHl53cP5HKF4=","signature":"UNAnLLVzyv7fqCFayWTfvuWlgewHBt7V3ARH2ot45JwUCu2wwoWcBW4U83N+EH57sk4PfDbE/xcHXrGq6UYLAQ=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-03T03:33:58Z"
    generation: 1
    name: shard-58
    resourceVersion: "238"
    uid: 85fdef23-0a82-48a3-9eac-d31b92a0fe8a
- apiVersion: muster.internal/v1alpha1
  directives: '{"mesh":"acme","members":[{"id":"lab","address":"127.0.0.1:28725","issuedAt":1798943615000}]}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-03T03:34:21Z"
    generation: 1
    name: value-addresses
    resourceVersion: "281"
    uid: d353bbff-eca5-4cc7-a41d-42d77872646c
- apiVersion: muster.internal/v1alpha1
  directives: '{"agent":"MIIB6DCCAY6gAwIBAgITTVVTVAGi2ZxySerUzLlKxNBtOzAKBggqhkjOPQQDAjA1MQ0wCwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMyAyZDg5YzEwHhcNMjcwMTAzMDIzMzI4WhcNMjkwOTI5MDMzMzU4WjAPMQ0wCwYDVQQKEwRhY21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEhdDtnpS6XqEorFlWWiMSo+/+AZqOBE4Mzve8i5nlWT9CgVqEonK8V0rx4qK/Yy6QqSPsojM0wqCdO6SshD+zfaOBojCBnzAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggrBgEFBQcDAQYIKwYBBQUHAwIwIAYDVR0RBBkwF4YVc3BpZmZlOi8vYWNtZS9ub2RlL2V1MB0GA1UdDgQWBBT9/WHegEuQC2vqr1nouZ+H6NgTpDAfBgNVHSMEGDAWgBSLYoRFiGEZHkFgxpyAP8RTuGLcjjAKBggqhkjOPQQDAgNIADBFAiEA4N7EB7YzHrGuIyglAq6Kk4dHW8daVIccKGH4ZDolM7QCIBeJ27nLLD+PO4I4AvK6X8ybbAWILCrzE8ihoHeF7SXF","authServer":"MIIB7jCCAZSgAwIBAgITTVVTVAGi2ZxySXOSVIuwMJlNJTAKBggqhkjOPQQDAjA1MQ0wCwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMyAyZDg5YzEwHhcNMjcwMTAzMDIzMzI4WhcNMjkwOTI5MDMzMzU4WjAPMQ0wCwYDVQQKEwRhY21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAErAbUJhYZvldZS4VebtVdLcrCfiERSpKucaVaS1pnuw0mkYuYyq7U7l25zhgtoEAdasYJjATgLnRB4poOJbXXkqOBqDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggrBgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRoL2V1hwR/AAABMB0GA1UdDgQWBBR2MIdnCAljICq6TtqS2xPuZBlMhTAfBgNVHSMEGDAWgBSLYoRFiGEZHkFgxpyAP8RTuGLcjjAKBggqhkjOPQQDAgNIADBFAiBtKSGCyVBqG6pqAfFHYZADH2OqGCS+UhRPJ1I6v952MQIhAMn8JrXPH5Kw9VZNS8/fTAjfxovJYscy64e0+RDacFej"}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-03T03:33:59Z"
    generation: 1
    name: value-certificates
    resourceVersion: "239"
    uid: 4669832e-6d60-4fb7-93c9-34d6fd35ad16
kind: List
metadata:
  resourceVersion: ""
