apiVersion: v1
items:
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"policy","name":"","version":1798779746154,"content":"dXNlcnM6CiAgLSBuYW1lOiBhbGljZQogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBMmxQbDIwS1FNaUdLMlpNVWh0VzBiQjhpTEY2TVgvd1ZzVTA5STlEdDMwTT0KICAgIGdyYW50czoKICAgICAgLSByb2xlOiBtdXN0ZXItdmlldwogICAgICAgIHBlcmlvZDogOGgKICAtIG5hbWU6IGJvYgogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBdTNPMkhWRTgwVTdDSnBiYXlGN21LbnVnWWRsRUdkZVIyQ1gzclhxWnB0ST0KICAgIGdyb3VwczoKICAgICAgLSBkZXZlbG9wZXJzCiAgLSBuYW1lOiBjYXJvbAogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBS0dYQkV3Nlg2bDFQMm13dzB5bmRLVDlLaExRUFRHNXkzNFE2WE9iNXUrST0KICAgIGdyb3VwczoKICAgICAgLSBkZXZlbG9wZXJzCnJ1bGVzOgogIC0gd2hlbjoKICAgICAgZ3JvdXBzOiBkZXZlbG9wZXJzCiAgICBjbHVzdGVyczogZW52IGluIChkZXYscHJvZCkKICAgIGdyYW50czoKICAgICAgLSByb2xlOiB2aWV3CiAgICAgICAgcGVyaW9kOiA4aAogIC0gd2hlbjoKICAgICAgZ3JvdXBzOiBkZXZlbG9wZXJzCiAgICBncmFudHM6CiAgICAgIC0gcm9sZTogZWRpdAogICAgICAgIHBlcmlvZDogMWgKICAgICAgICBuYW1lc3BhY2VzOgogICAgICAgICAgLSBzaG9wCiAgICAgICAgY2x1c3RlcklkczoKICAgICAgICAgIC0gZXUK","signer":"MCowBQYDK2VwAyEAAKRujb8Yv+nUfHXtUvoQf5n6eaxP/iN+GjAuw/2DDWk=","signature":"BjYfhHYLJn5cNkvwGVx+s4oYqFJGLmQQnBv2nNws6Cpibo+lzEJYw+ogN4/BaFZsLT5L24uwmnGbGpG3PgcVBA=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-01T05:02:26Z"
    generation: 1
    name: policy
    resourceVersion: "238"
    uid: 8668ec0c-4743-4ac0-ac76-6d88dbf317c3
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"block","name":"carol","version":1798779769139,"content":"eyJibG9ja2VkIjpmYWxzZSwic3ViamVjdHMiOlsiTUNvd0JRWURLMlZ3QXlFQUtHWEJFdzZYNmwxUDJtd3cweW5kS1Q5S2hMUVBURzV5MzRRNlhPYjV1K0k9Il0sInNpbmNlIjoxNzk4Nzc5NzU5ODkzfQ==","signer":"MCowBQYDK2VwAyEAAKRujb8Yv+nUfHXtUvoQf5n6eaxP/iN+GjAuw/2DDWk=","signature":"S/7rJu+b71036YtjoNqlaaWFmp0XwlK9d0wylfjzq/ZM446+qsVlC1UVX3OKb6EKNKVgmoOWAXUBqPuAszI5Dw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-01T05:02:40Z"
    generation: 2
    name: shard-1
    resourceVersion: "245"
    uid: b690de42-ab7d-492c-9171-52d9fc0e0e91
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"us","version":1798779774985,"content":"eyJyZXZva2VkIjp0cnVlLCJpc3N1ZWQiOjE3OTg3NzYxNzM4NTN9","signer":"MCowBQYDK2VwAyEAAKRujb8Yv+nUfHXtUvoQf5n6eaxP/iN+GjAuw/2DDWk=","signature":"dOLgTjhjXQ50KU5SLCcHS50QMHbm5AGcXcszGiE5dNyzZptoFUzrd4vy/Fkm6RQWKS7TdOOBrTPweUeNRPGfBg=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-01T05:02:55Z"
    generation: 1
    name: shard-11
    resourceVersion: "248"
    uid: 170be9e6-892f-47be-b0c1-be0043f93e1e
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"block","name":"bob","version":1798779753272,"content":"eyJibG9ja2VkIjp0cnVlLCJzdWJqZWN0cyI6WyIwMHUxYTJiM2M0IiwiTUNvd0JRWURLMlZ3QXlFQXUzTzJIVkU4MFU3Q0pwYmF5RjdtS251Z1lkbEVHZGVSMkNYM3JYcVpwdEk9Il0sInNpbmNlIjoxNzk4Nzc5NzUzMDc1LCJyZWFzb24iOiJUSUNLRVQtNyJ9","signer":"MCowBQYDK2VwAyEAFumwTdQCRQ2qAGnK4HfnrKqL3WzcmkqA0VLBQeIy7NU=","signature":"3HAodsckIKecHsGyyvLPcysmR7okPEtzy+FFg/LWkYC4AXWH8p4lTqJxdszz8o9+N1fNemff9GucOEmk4iMrAw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-01T05:02:33Z"
    generation: 1
    name: shard-20
    resourceVersion: "241"
    uid: 3773587b-855e-4165-a5bd-a30d9ebec1e3
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"store","version":1798779787000,"content":"eyJyZXZva2VkIjpmYWxzZSwiZnJvbSI6MTc5ODc3NjE4NjAwMH0=","signer":"MCowBQYDK2VwAyEAAKRujb8Yv+nUfHXtUvoQf5n6eaxP/iN+GjAuw/2DDWk=","signature":"TxJZHLGkl9rQMj3eOn5yqVLbRFzv1+gVUmE7RZiLb/rdXhflB+muuXiynNNry8gk6YwmaSoAsP0Or+lyK108BQ=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-01T05:03:01Z"
    generation: 2
    name: shard-39
    resourceVersion: "254"
    uid: 8742ee9c-21c9-437b-ba42-c551268aa62e
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"kiosk","version":1798779802375,"content":"eyJyZXZva2VkIjpmYWxzZSwiZnJvbSI6MTc5ODc3NjIwMTA5OSwicmVtb3ZlZCI6dHJ1ZX0=","signer":"MCowBQYDK2VwAyEAAKRujb8Yv+nUfHXtUvoQf5n6eaxP/iN+GjAuw/2DDWk=","signature":"Dh+CO9BYitRe8nS4529XRxysOPW8dsClztr6gUNRiiBYDZAmsYOcFDFJHGaAVaOIp6/oLEU0CPLF+Aghu6abBA=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-01T05:03:22Z"
    generation: 1
    name: shard-44
    resourceVersion: "257"
    uid: e66add88-23d4-4fe5-bd38-f314145a949e
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"retirement","name":"MCowBQYDK2VwAyEASclNbT5KsQOw54k2QAeg8dvs4NvmT8SKVu/eDgTK5fo=","version":1798779817537,"content":"eyJyZXRpcmVkIjp0cnVlfQ==","signer":"MCowBQYDK2VwAyEAAKRujb8Yv+nUfHXtUvoQf5n6eaxP/iN+GjAuw/2DDWk=","signature":"jJ5uAadkA7KBcNgL87KTuLL5/NE+SoLTpSQ7msgVeQJ+mCIxXCp0+L181SShNzbXoaBzoUTq6FJr6K0JPUBgDA=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-01T05:03:37Z"
    generation: 1
    name: shard-57
    resourceVersion: "262"
    uid: 57fe3005-db1e-4c25-aac9-02afd2d8cc7d
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"certificate","name":"eu","version":1798779809927,"content":"eyJhZ2VudCI6Ik1JSUI2RENDQVk2Z0F3SUJBZ0lUVFZWVFZBR2l6Nkd0cVBGdHJsS01mMEkwT3pBS0JnZ3Foa2pPUFFRREFqQTFNUTB3Q3dZRFZRUUtFd1JoWTIxbE1TUXdJZ1lEVlFRREV4dE5kWE4wWlhJZ1EwRWdNakF5Tnkwd01TMHdNU0JoWW1VNE0yTXdIaGNOTWpjd01UQXhNRFF3TVRNd1doY05Namt3T1RJM01EVXdNekk1V2pBUE1RMHdDd1lEVlFRS0V3UmhZMjFsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFTWFmOEM2QW5qdmFPSzBpTnMwKzIxWG4wdDRzWmtuYlpMOFZVWk1NMzZFb2xtUnluNmlSMXNHSlZ1QnV3Q2Z2dENVWTNKbTkwb3RtTngvZmJ4UGpCWmFPQm9qQ0JuekFNQmdOVkhSTUJBZjhFQWpBQU1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBZEJnTlZIU1VFRmpBVUJnZ3JCZ0VGQlFjREFRWUlLd1lCQlFVSEF3SXdJQVlEVlIwUkJCa3dGNFlWYzNCcFptWmxPaTh2WVdOdFpTOXViMlJsTDJWMU1CMEdBMVVkRGdRV0JCVDRFM0dGalRrOC91dXNqSTJGZ0JGVWFVMlJLakFmQmdOVkhTTUVHREFXZ0JUWXI2VmVyN2dmSVd1NlB1VDVzcklpM1ZJa1R6QUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpQjVLTzNmQnpScVlCd0N1VWc2UWhWbDBvcCtIUmFOelV5N1BpSmRoV1BIb3dJaEFMNDY2QjZIWWhRZmN4ajVuYXNWU01Jd3d2TVpjOHlRMXYwRUFxSWVSK1FkIiwiYXV0aFNlcnZlciI6Ik1JSUI3ekNDQVpTZ0F3SUJBZ0lUVFZWVFZBR2l6Nkd0cUsvM1krVE9XY2NyMlRBS0JnZ3Foa2pPUFFRREFqQTFNUTB3Q3dZRFZRUUtFd1JoWTIxbE1TUXdJZ1lEVlFRREV4dE5kWE4wWlhJZ1EwRWdNakF5Tnkwd01TMHdNU0JoWW1VNE0yTXdIaGNOTWpjd01UQXhNRFF3TVRNd1doY05Namt3T1RJM01EVXdNekk1V2pBUE1RMHdDd1lEVlFRS0V3UmhZMjFsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFUVF6ZUNhUEVCMVhTN0VhVjV2Q3VzZkVrSEZXTGMzYTJXWVRmWkF4MkdsQnlmdjdpdTFaVkJ6WDd6am1STFdtZ2dOa0MzMzg4OGZJWUYxSjFDV3AvV2FPQnFEQ0JwVEFNQmdOVkhSTUJBZjhFQWpBQU1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBZEJnTlZIU1VFRmpBVUJnZ3JCZ0VGQlFjREFRWUlLd1lCQlFVSEF3SXdKZ1lEVlIwUkJCOHdIWVlWYzNCcFptWmxPaTh2WVdOdFpTOWhkWFJvTDJWMWh3Ui9BQUFCTUIwR0ExVWREZ1FXQkJScFhjam50UVJCY2VxTmppRXlYenhsbFdqYjlUQWZCZ05WSFNNRUdEQVdnQlRZcjZWZXI3Z2ZJV3U2UHVUNXNySWkzVklrVHpBS0JnZ3Foa2pPUFFRREFnTkpBREJHQWlFQWcyelMyRGZVQzdWeE1NR2tqeTcrOU9TQlRrMlErY09aN0JRZ3RRbU96KzRDSVFEWnFIVktaMStPVURwOTllc0w2b1E5d2VkYSt5Qy94SXBQbWsvc0R4dERIUT09In0=","signer":"MCowBQYDK2VwAyEAAKRujb8Yv+nUfHXtUvoQf5n6eaxP/iN+GjAuw/2DDWk=","signature":"iRWM4hnjZCLpsI9/FWn8b5lFuT7u0xpHWLGJecCrvfX90nHB7QXG97/X9UDPgSxZN98fmuCKaccjhaiCAxLsDw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-01T05:03:30Z"
    generation: 1
    name: shard-58
    resourceVersion: "258"
    uid: 933cdff9-1ac1-4247-810a-fc338ae559d3
- apiVersion: muster.internal/v1alpha1
  directives: '{"mesh":"acme","members":[{"id":"lab","address":"127.0.0.1:26590","issuedAt":1798776118000}]}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-01T05:05:03Z"
    generation: 1
    name: value-addresses
    resourceVersion: "316"
    uid: 76b4ea8b-84c0-45ee-8de9-f55558b8330e
- apiVersion: muster.internal/v1alpha1
  directives: '{"agent":"MIIB6DCCAY6gAwIBAgITTVVTVAGiz6GtqPFtrlKMf0I0OzAKBggqhkjOPQQDAjA1MQ0wCwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMSBhYmU4M2MwHhcNMjcwMTAxMDQwMTMwWhcNMjkwOTI3MDUwMzI5WjAPMQ0wCwYDVQQKEwRhY21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEMaf8C6AnjvaOK0iNs0+21Xn0t4sZknbZL8VUZMM36EolmRyn6iR1sGJVuBuwCfvtCUY3Jm90otmNx/fbxPjBZaOBojCBnzAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggrBgEFBQcDAQYIKwYBBQUHAwIwIAYDVR0RBBkwF4YVc3BpZmZlOi8vYWNtZS9ub2RlL2V1MB0GA1UdDgQWBBT4E3GFjTk8/uusjI2FgBFUaU2RKjAfBgNVHSMEGDAWgBTYr6Ver7gfIWu6PuT5srIi3VIkTzAKBggqhkjOPQQDAgNIADBFAiB5KO3fBzRqYBwCuUg6QhVl0op+HRaNzUy7PiJdhWPHowIhAL466B6HYhQfcxj5nasVSMIwwvMZc8yQ1v0EAqIeR+Qd","authServer":"MIIB7zCCAZSgAwIBAgITTVVTVAGiz6GtqK/3Y+TOWccr2TAKBggqhkjOPQQDAjA1MQ0wCwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMSBhYmU4M2MwHhcNMjcwMTAxMDQwMTMwWhcNMjkwOTI3MDUwMzI5WjAPMQ0wCwYDVQQKEwRhY21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEQQzeCaPEB1XS7EaV5vCusfEkHFWLc3a2WYTfZAx2GlByfv7iu1ZVBzX7zjmRLWmggNkC33888fIYF1J1CWp/WaOBqDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggrBgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRoL2V1hwR/AAABMB0GA1UdDgQWBBRpXcjntQRBceqNjiEyXzxllWjb9TAfBgNVHSMEGDAWgBTYr6Ver7gfIWu6PuT5srIi3VIkTzAKBggqhkjOPQQDAgNJADBGAiEAg2zS2DfUC7VxMMGkjy7+9OSBTk2Q+cOZ7BQgtQmOz+4CIQDZqHVKZ1+OUDp99esL6oQ9weda+yC/xIpPmk/sDxtDHQ=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-01T05:03:30Z"
    generation: 1
    name: value-certificates
    resourceVersion: "260"
    uid: 564ac143-f291-4dd4-818a-3e1d2ea6a09a
kind: List
metadata:
  resourceVersion: ""
