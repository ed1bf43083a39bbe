apiVersion: v1
items:
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"policy","name":"","version":1799567052772,"content":"dXNlcnM6CiAgLSBuYW1lOiBhbGljZQogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBYVcwU2hMY0NlRXBOZkwrOXdqeHdXWm94bGRmQUNzL3FpZTN4a3ZoWU91cz0KICAgIGdyYW50czoKICAgICAgLSByb2xlOiBtdXN0ZXItdmlldwogICAgICAgIHBlcmlvZDogOGgKICAtIG5hbWU6IGJvYgogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBWEorWUNTdVV0WHNWbzFHRkFvVWxBOXhUMHBIV1JweFcrRUsrQjBtc1c1dz0KICAgIGdyb3VwczoKICAgICAgLSBkZXZlbG9wZXJzCiAgLSBuYW1lOiBjYXJvbAogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBdThjTzlEcFRGK0pGRk8vWTZ4cGh6R2h1ZWFkdGtUekZvanpSR0ZJRzFrVT0KICAgIGdyb3VwczoKICAgICAgLSBkZXZlbG9wZXJzCnJ1bGVzOgogIC0gd2hlbjoKICAgICAgZ3JvdXBzOiBkZXZlbG9wZXJzCiAgICBjbHVzdGVyczogZW52IGluIChkZXYscHJvZCkKICAgIGdyYW50czoKICAgICAgLSByb2xlOiB2aWV3CiAgICAgICAgcGVyaW9kOiA4aAogIC0gd2hlbjoKICAgICAgZ3JvdXBzOiBkZXZlbG9wZXJzCiAgICBncmFudHM6CiAgICAgIC0gcm9sZTogZWRpdAogICAgICAgIHBlcmlvZDogMWgKICAgICAgICBuYW1lc3BhY2VzOgogICAgICAgICAgLSBzaG9wCiAgICAgICAgY2x1c3RlcklkczoKICAgICAgICAgIC0gZXUK","signer":"MCowBQYDK2VwAyEA+NKx9HPEy4rBuawBsx1uqu/mWvpLufmb5dnWzDU3qwA=","signature":"korpju3MRj28htsO/fy55+i7fDSKe1CCXFBVqQCo0Efo+c/4zeBNLZGNAKa3fwtjoiI3rwF4cSSfqLE5wPqVDw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-10T07:44:12Z"
    generation: 1
    name: policy
    resourceVersion: "222"
    uid: f8bdf2c9-6896-4145-b668-4b0be84a42aa
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"block","name":"carol","version":1799567055063,"content":"eyJibG9ja2VkIjpmYWxzZSwic3ViamVjdHMiOlsiTUNvd0JRWURLMlZ3QXlFQXU4Y085RHBURitKRkZPL1k2eHBoekdodWVhZHRrVHpGb2p6UkdGSUcxa1U9Il0sInNpbmNlIjoxNzk5NTY3MDU0MzQyfQ==","signer":"MCowBQYDK2VwAyEA+NKx9HPEy4rBuawBsx1uqu/mWvpLufmb5dnWzDU3qwA=","signature":"b5H4ETF/TONNTcyMvmf2jf0wntLLxj+F/2YSskmzrPoktXKYgfMDd2l7CeR4fgYY4aYWu5HKE/XycOPfQCNBAQ=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-10T07:44:14Z"
    generation: 2
    name: shard-1
    resourceVersion: "227"
    uid: e05f9609-5aa8-4203-ab35-3981b35fe31c
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"us","version":1799567055751,"content":"eyJyZXZva2VkIjp0cnVlLCJpc3N1ZWQiOjE3OTk1NjM0NTQ3NDV9","signer":"MCowBQYDK2VwAyEA+NKx9HPEy4rBuawBsx1uqu/mWvpLufmb5dnWzDU3qwA=","signature":"DH7G+3xlAZoyC+aM1gTTET2AuQtNr/9PaiP7NpHVRmWgZCBoNkJvb4g/CWsYILHZywrUmB4h6jJNqK2LcDTpAQ=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-10T07:44:15Z"
    generation: 1
    name: shard-11
    resourceVersion: "228"
    uid: 54ccde5c-6398-4d4b-9c54-7c2a765cbeda
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"block","name":"bob","version":1799567053580,"content":"eyJibG9ja2VkIjp0cnVlLCJzdWJqZWN0cyI6WyIwMHUxYTJiM2M0IiwiTUNvd0JRWURLMlZ3QXlFQVhKK1lDU3VVdFhzVm8xR0ZBb1VsQTl4VDBwSFdScHhXK0VLK0IwbXNXNXc9Il0sInNpbmNlIjoxNzk5NTY3MDUzNTc0LCJyZWFzb24iOiJUSUNLRVQtNyJ9","signer":"MCowBQYDK2VwAyEA49cE1WRfV6FMD3ZQ9keuifMfIpTWxCPW9rIKdmvfV+g=","signature":"QDxIfi8wBaB+lb/5Gw2/ZDpXH1WWSgxr4ZAABWD3hiXB0r3X11FKAR4tNiE/RfgTyADUaVUGDMw3mztDSpQmDg=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-10T07:44:13Z"
    generation: 1
    name: shard-20
    resourceVersion: "224"
    uid: a9de6921-78a1-4f21-a086-b42b109da82c
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"retirement","name":"MCowBQYDK2VwAyEATxKs1U1YbJ8QuJ0rBlxtdKgyEZuD6jwCpZm5vGQg7lU=","version":1799567061992,"content":"eyJyZXRpcmVkIjp0cnVlfQ==","signer":"MCowBQYDK2VwAyEA+NKx9HPEy4rBuawBsx1uqu/mWvpLufmb5dnWzDU3qwA=","signature":"WCRZZlPtAe/qGbzBlBtihAZmG7esNMcfGs29/fxORV9hmB6JugWpWgHhbg8Nf/XGnB2wP7Ur4z6Jme46zv4dBg=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-10T07:44:22Z"
    generation: 1
    name: shard-24
    resourceVersion: "234"
    uid: e218f3db-4c1d-4fc4-8a5b-db0323cca048
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"store","version":1799567058000,"content":"eyJyZXZva2VkIjpmYWxzZSwiZnJvbSI6MTc5OTU2MzQ1NzAwMH0=","signer":"MCowBQYDK2VwAyEA+NKx9HPEy4rBuawBsx1uqu/mWvpLufmb5dnWzDU3qwA=","signature":"5L5kDcoqxF7MqxghRUwM2od//z11ybsRXCAbGA7iwx/hIwG9OmHPzT/GMhA0UO3qm5ZP//UvlQnls89VDmTvCA=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-10T07:44:17Z"
    generation: 2
    name: shard-39
    resourceVersion: "230"
    uid: 3da78b79-3b3b-4343-a38d-a8b6e08daf96
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"kiosk","version":1799567060332,"content":"eyJyZXZva2VkIjpmYWxzZSwiZnJvbSI6MTc5OTU2MzQ1OTMyNiwicmVtb3ZlZCI6dHJ1ZX0=","signer":"MCowBQYDK2VwAyEA+NKx9HPEy4rBuawBsx1uqu/mWvpLufmb5dnWzDU3qwA=","signature":"BKOGVReeleJ7h/oFKDUvAC6MhDEl7DNUZwW0nayiBFxZhS42AGeveBv2/JUzvRPSCVwC7Mn4A1Gs5YsLD1lcDw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-10T07:44:20Z"
    generation: 1
    name: shard-44
    resourceVersion: "231"
    uid: 90f3381b-224f-4ff7-954a-d8587fbc707d
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"certificate","name":"eu","version":1799567061291,"content":"eyJhZ2VudCI6Ik1JSUI2VENDQVk2Z0F3SUJBZ0lUVFZWVFZBR2kvbzR3MEFVcnRWendaRDl3cXpBS0JnZ3Foa2pPUFFRREFqQTFNUTB3Q3dZRFZRUUtFd1JoWTIxbE1TUXdJZ1lEVlFRREV4dE5kWE4wWlhJZ1EwRWdNakF5Tnkwd01TMHhNQ0JrTmpabE5Ua3dIaGNOTWpjd01URXdNRFkwTkRBM1doY05Namt4TURBMk1EYzBOREl4V2pBUE1RMHdDd1lEVlFRS0V3UmhZMjFsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFQ3RJQVIzRHVuSkJKMTFud2Jsc040dWNrdjhmdExrNW40VEhJcS85Tmx5MFJoZ0E3ZEhGdUJJbGU2dGxSMWtFU09naXMyR1pkSlZDT1JRWFVVeE1jcktPQm9qQ0JuekFNQmdOVkhSTUJBZjhFQWpBQU1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBZEJnTlZIU1VFRmpBVUJnZ3JCZ0VGQlFjREFRWUlLd1lCQlFVSEF3SXdJQVlEVlIwUkJCa3dGNFlWYzNCcFptWmxPaTh2WVdOdFpTOXViMlJsTDJWMU1CMEdBMVVkRGdRV0JCUXVvK29WUFZka29WdHBjcEJFS09ISmU5M0tXakFmQmdOVkhTTUVHREFXZ0JTQmdycFh2djlBTlFkaGtkU1I4bW94UkR1VHh6QUtCZ2dxaGtqT1BRUURBZ05KQURCR0FpRUE1eWZpYnFrbnc4WW9BQlExSm9RZTM3WEZ5d0YzMWd0SnV1bnY5N2g0ZWVFQ0lRRFFqcWdFTElHQ1pKaDFkaWlrRVoyZ2dHcDBnRXV1cnBFZnY0RGc4UlN6SHc9PSIsImF1dGhTZXJ2ZXIiOiJNSUlCN2pDQ0FaU2dBd0lCQWdJVFRWVlRWQUdpL280dzBIWVZJeEZHN0VDS1dEQUtCZ2dxaGtqT1BRUURBakExTVEwd0N3WURWUVFLRXdSaFkyMWxNU1F3SWdZRFZRUURFeHROZFhOMFpYSWdRMEVnTWpBeU55MHdNUzB4TUNCa05qWmxOVGt3SGhjTk1qY3dNVEV3TURZME5EQTNXaGNOTWpreE1EQTJNRGMwTkRJeFdqQVBNUTB3Q3dZRFZRUUtFd1JoWTIxbE1Ga3dFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRWZDMG9BS0s4QWRiaDJ0amwrZDdKc1JoSG1ES1JXNDZmMlFmUnI4L01NWFU4aWdPcU95Y3VrRnBraUNUS3lVb0NCUXc1VW1RaStZZkVTeWJaWmVHRGM2T0JxRENCcFRBTUJnTlZIUk1CQWY4RUFqQUFNQTRHQTFVZER3RUIvd1FFQXdJSGdEQWRCZ05WSFNVRUZqQVVCZ2dyQmdFRkJRY0RBUVlJS3dZQkJRVUhBd0l3SmdZRFZSMFJCQjh3SFlZVmMzQnBabVpsT2k4dllXTnRaUzloZFhSb0wyVjFod1IvQUFBQk1CMEdBMVVkRGdRV0JCU2pHWTRxQlVDeXA4QzhZVXhzNmhMVnRWWVpzakFmQmdOVkhTTUVHREFXZ0JTQmdycFh2djlBTlFkaGtkU1I4bW94UkR1VHh6QUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpQVpOZVpzZU1jOFgvd01aZ294Vnhya1hYamNNNFpRbjA2NzlFaG9KVWxjR1FJaEFNSHFKdVJuTVlFY0RzRGs1Rm9kbUpuWmJGN3U2SjU2TlpPSktyc1Z2dXFqIn0=","signer":"MCowBQYDK2VwAyEA+NKx9HPEy4rBuawBsx1uqu/mWvpLufmb5dnWzDU3qwA=","signature":"nHmpZZ9viDeWChcWUyrR2vG2DtR6iGmepMSDscB+jfD2pVzCeJtHLve7r38/FMcyCN+UDfo56b6qpjJ5pciHAw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-10T07:44:21Z"
    generation: 1
    name: shard-58
    resourceVersion: "232"
    uid: 25c783ec-6af2-4d31-86d5-39a59ed2ec99
- apiVersion: muster.internal/v1alpha1
  directives: '{"mesh":"acme","members":[{"id":"lab","address":"127.0.0.1:30807","issuedAt":1799563450000}]}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-10T07:44:42Z"
    generation: 1
    name: value-addresses
    resourceVersion: "285"
    uid: 52f5fe7a-aff0-4f15-8c31-66b673bbd2e3
- apiVersion: muster.internal/v1alpha1
  directives: '{"agent":"MIIB6TCCAY6gAwIBAgITTVVTVAGi/o4w0AUrtVzwZD9wqzAKBggqhkjOPQQDAjA1MQ0wCwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0xMCBkNjZlNTkwHhcNMjcwMTEwMDY0NDA3WhcNMjkxMDA2MDc0NDIxWjAPMQ0wCwYDVQQKEwRhY21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAECtIAR3DunJBJ11nwblsN4uckv8ftLk5n4THIq/9Nly0RhgA7dHFuBIle6tlR1kESOgis2GZdJVCORQXUUxMcrKOBojCBnzAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggrBgEFBQcDAQYIKwYBBQUHAwIwIAYDVR0RBBkwF4YVc3BpZmZlOi8vYWNtZS9ub2RlL2V1MB0GA1UdDgQWBBQuo+oVPVdkoVtpcpBEKOHJe93KWjAfBgNVHSMEGDAWgBSBgrpXvv9ANQdhkdSR8moxRDuTxzAKBggqhkjOPQQDAgNJADBGAiEA5yfibqknw8YoABQ1JoQe37XFywF31gtJuunv97h4eeECIQDQjqgELIGCZJh1diikEZ2ggGp0gEuurpEfv4Dg8RSzHw==","authServer":"MIIB7jCCAZSgAwIBAgITTVVTVAGi/o4w0HYVIxFG7ECKWDAKBggqhkjOPQQDAjA1MQ0wCwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0xMCBkNjZlNTkwHhcNMjcwMTEwMDY0NDA3WhcNMjkxMDA2MDc0NDIxWjAPMQ0wCwYDVQQKEwRhY21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEfC0oAKK8Adbh2tjl+d7JsRhHmDKRW46f2QfRr8/MMXU8igOqOycukFpkiCTKyUoCBQw5UmQi+YfESybZZeGDc6OBqDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggrBgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRoL2V1hwR/AAABMB0GA1UdDgQWBBSjGY4qBUCyp8C8YUxs6hLVtVYZsjAfBgNVHSMEGDAWgBSBgrpXvv9ANQdhkdSR8moxRDuTxzAKBggqhkjOPQQDAgNIADBFAiAZNeZseMc8X/wMZgoxVxrkXXjcM4ZQn0679EhoJUlcGQIhAMHqJuRnMYEcDsDk5FodmJnZbF7u6J56NZOJKrsVvuqj"}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-10T07:44:21Z"
    generation: 1
    name: value-certificates
    resourceVersion: "233"
    uid: 88a0c996-b851-4011-8d6d-b3996cc1a814
kind: List
metadata:
  resourceVersion: ""
