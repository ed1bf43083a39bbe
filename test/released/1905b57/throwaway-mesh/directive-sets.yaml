apiVersion: v1
items:
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"policy","name":"","version":1798719621706,"content":"dXNlcnM6CiAgLSBuYW1lOiBhbGljZQogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBS3NvOGFVU05TNzI2SElvcDZaWDU5MXY1L2V1eDUybFdDSUZxQ2srMk1Laz0KICAgIGdyYW50czoKICAgICAgLSByb2xlOiBtdXN0ZXItdmlldwogICAgICAgIHBlcmlvZDogOGgKICAtIG5hbWU6IGJvYgogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBdEExS1haWlVjTXNGR3hMdGtQeXc3bkNDTU9HRDloNXdpUXhORFJjSDk0cz0KICAgIGdyb3VwczoKICAgICAgLSBkZXZlbG9wZXJzCiAgLSBuYW1lOiBjYXJvbAogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBMTVkNHZha1NsM1loc3NDTFZLSHBScVZteUEwKzNXRzFLdkhqbDlRSmJtRT0KICAgIGdyb3VwczoKICAgICAgLSBkZXZlbG9wZXJzCnJ1bGVzOgogIC0gd2hlbjoKICAgICAgZ3JvdXBzOiBkZXZlbG9wZXJzCiAgICBjbHVzdGVyczogZW52IGluIChkZXYscHJvZCkKICAgIGdyYW50czoKICAgICAgLSByb2xlOiB2aWV3CiAgICAgICAgcGVyaW9kOiA4aAogIC0gd2hlbjoKICAgICAgZ3JvdXBzOiBkZXZlbG9wZXJzCiAgICBncmFudHM6CiAgICAgIC0gcm9sZTogZWRpdAogICAgICAgIHBlcmlvZDogMWgKICAgICAgICBuYW1lc3BhY2VzOgogICAgICAgICAgLSBzaG9wCiAgICAgICAgY2x1c3RlcklkczoKICAgICAgICAgIC0gZXUK","signer":"MCowBQYDK2VwAyEA3MIhdDmSW3EtsNDk34VHK/BNsHqpzN/tzC33z0GgFmc=","signature":"tHUBRkhx7tOCwgul0J08c3rLxzUqKVFUpoPG9NRZMetFNrjljktA5j8bH6Sv1uTJOFlJLtLcaqErgtOeQmmmCg=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2026-12-31T12:20:21Z"
    generation: 1
    name: policy
    resourceVersion: "225"
    uid: 9ca41c17-10df-43c6-bcd0-b0888f0578a7
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"block","name":"carol","version":1798719624549,"content":"eyJibG9ja2VkIjpmYWxzZSwic3ViamVjdHMiOlsiTUNvd0JRWURLMlZ3QXlFQTE1ZDR2YWtTbDNZaHNzQ0xWS0hwUnFWbXlBMCszV0cxS3ZIamw5UUpibUU9Il0sInNpbmNlIjoxNzk4NzE5NjIzNDkxfQ==","signer":"MCowBQYDK2VwAyEA3MIhdDmSW3EtsNDk34VHK/BNsHqpzN/tzC33z0GgFmc=","signature":"dxHEns1b9zfmemTKyicZ4Cppcw5UPdHS9zWHUR+rYpfxtkGwJQCQP1plXhcV9cYbcoGGiQwlrsWByMclcRPABw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2026-12-31T12:20:23Z"
    generation: 2
    name: shard-1
    resourceVersion: "229"
    uid: d725e377-59f7-4209-ae56-29f7ebe8e85d
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"us","version":1798719625484,"content":"eyJyZXZva2VkIjp0cnVlLCJpc3N1ZWQiOjE3OTg3MTYwMjQ0NjJ9","signer":"MCowBQYDK2VwAyEA3MIhdDmSW3EtsNDk34VHK/BNsHqpzN/tzC33z0GgFmc=","signature":"XFRJG2KNVu0EETdwBAyu5Wi1YFKc/Kr9XNqU0oboCizeuU0LfidOJhonp0gk/z4LW+DAX4jX6dkwaQw+rM9ACw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2026-12-31T12:20:25Z"
    generation: 1
    name: shard-11
    resourceVersion: "230"
    uid: 5498a5f4-9bf1-455b-8d41-214b52234792
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"block","name":"bob","version":1798719622674,"content":"eyJibG9ja2VkIjp0cnVlLCJzdWJqZWN0cyI6WyIwMHUxYTJiM2M0IiwiTUNvd0JRWURLMlZ3QXlFQXRBMUtYWlpVY01zRkd4THRrUHl3N25DQ01PR0Q5aDV3aVF4TkRSY0g5NHM9Il0sInNpbmNlIjoxNzk4NzE5NjIyNjU4LCJyZWFzb24iOiJUSUNLRVQtNyJ9","signer":"MCowBQYDK2VwAyEAIcDqx/+a3fxSOeKIUjscXn6+rYtvKj27QoACgNaUi1s=","signature":"BfCyGXyaL4tV60nOsyylGA+2yEDySRFut/zRgrpvv9QDsnXV8+os2yDsSctERo8RkS+gsVLDmiZFkT9MWAu1AA=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2026-12-31T12:20:22Z"
    generation: 1
    name: shard-20
    resourceVersion: "227"
    uid: 290d31ad-3f2d-4a9b-9be3-e350826e4260
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"store","version":1798719628000,"content":"eyJyZXZva2VkIjpmYWxzZSwiZnJvbSI6MTc5ODcxNjAyNzAwMH0=","signer":"MCowBQYDK2VwAyEA3MIhdDmSW3EtsNDk34VHK/BNsHqpzN/tzC33z0GgFmc=","signature":"2Df2/YAOflPuFGD1VNcQ8+m1IwBjO4oy9vU+nUEjOH3ZQJaLn6TgYq0AEv6Nya+0xcGKmjhjqDuG5660MqJqBQ=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2026-12-31T12:20:26Z"
    generation: 2
    name: shard-39
    resourceVersion: "233"
    uid: 21741901-c906-4f6e-b179-d6b5d3d9614d
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"kiosk","version":1798719629262,"content":"eyJyZXZva2VkIjpmYWxzZSwiZnJvbSI6MTc5ODcxNjAyODIzOSwicmVtb3ZlZCI6dHJ1ZX0=","signer":"MCowBQYDK2VwAyEA3MIhdDmSW3EtsNDk34VHK/BNsHqpzN/tzC33z0GgFmc=","signature":"hn99arC9hYIj0CwjpQCitHr0OIHotTa3/tEDps4PB5ROj4rmS3w+Yf+06Y+LYT6VXCJarwCea7LnxxGN/ZuZAg=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2026-12-31T12:20:29Z"
    generation: 1
    name: shard-44
    resourceVersion: "234"
    uid: f9a2a750-7740-4769-be7f-8f00d90929d4
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"retirement","name":"MCowBQYDK2VwAyEAhGaDLDRYp8OAqZ63/upSpnxEJZR9K9IM1HPyUtOpulg=","version":1798719631279,"content":"eyJyZXRpcmVkIjp0cnVlfQ==","signer":"MCowBQYDK2VwAyEA3MIhdDmSW3EtsNDk34VHK/BNsHqpzN/tzC33z0GgFmc=","signature":"yBEHQYlDOuEVmkm7sSBui+XJ/fS73O9Bs7V+mKcYMl52XLbL5xBsGEPKiU9b9dOxBLOfv7SmAYzpFRNBacboCQ=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2026-12-31T12:20:31Z"
    generation: 1
    name: shard-54
    resourceVersion: "237"
    uid: 4fccc9eb-677a-410f-9749-d0c38dc8c93b
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"certificate","name":"eu","version":1798719630360,"content":"eyJhZ2VudCI6Ik1JSUI2RENDQVk2Z0F3SUJBZ0lUVFZWVFZBR2l6QXRyMGUxMjA1Ym5La2JBSFRBS0JnZ3Foa2pPUFFRREFqQTFNUTB3Q3dZRFZRUUtFd1JoWTIxbE1TUXdJZ1lEVlFRREV4dE5kWE4wWlhJZ1EwRWdNakF5TmkweE1pMHpNU0F6TXpVME1tVXdIaGNOTWpZeE1qTXhNVEV5TURFeldoY05Namt3T1RJMk1USXlNRE13V2pBUE1RMHdDd1lEVlFRS0V3UmhZMjFsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFVUxvbmcwckEySFl1TEpOUFkwR3Q1b2p1Z3NidFRhamZMUkk4UFBrdUN5eXlYSXR3eVhNS09vSVAzUDhkVjZDY0F0UTM4c0hoVS9ZdVdHazgxY3poK2FPQm9qQ0JuekFNQmdOVkhSTUJBZjhFQWpBQU1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBZEJnTlZIU1VFRmpBVUJnZ3JCZ0VGQlFjREFRWUlLd1lCQlFVSEF3SXdJQVlEVlIwUkJCa3dGNFlWYzNCcFptWmxPaTh2WVdOdFpTOXViMlJsTDJWMU1CMEdBMVVkRGdRV0JCUmhIYktGMzlIMk5XZmZnTElWUE9XczJHMG5YakFmQmdOVkhTTUVHREFXZ0JSUHY3cGVQdWthc2w5WGNRcEx5bFpmQmp2ZWhEQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpQUVNREQ3Q1RsL2xlenFnVEpGS00zUnJwZ0dmMld4NEpTV2dHaWJJRTB1Z2dJaEFQWWhMUTZ4QjdHTHhwSDYvNlEzK1FOMzhaVEpJYXBCdk5lWnRyVDFxTnpWIiwiYXV0aFNlcnZlciI6Ik1JSUI3ekNDQVpTZ0F3SUJBZ0lUVFZWVFZBR2l6QXRyMFF6TktzUXIwaGg5SnpBS0JnZ3Foa2pPUFFRREFqQTFNUTB3Q3dZRFZRUUtFd1JoWTIxbE1TUXdJZ1lEVlFRREV4dE5kWE4wWlhJZ1EwRWdNakF5TmkweE1pMHpNU0F6TXpVME1tVXdIaGNOTWpZeE1qTXhNVEV5TURFeldoY05Namt3T1RJMk1USXlNRE13V2pBUE1RMHdDd1lEVlFRS0V3UmhZMjFsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFVFRXSExlWDl3SlVuemZDTUdiVkxvQWdVQWpzVFFjMVUzQU1JTHMxNi9MQkNxcmNlVkcyS2lEWnRiZ3lNVlU0MnBTeElBcDEyUXhxbnZNNjAveVFJb3FPQnFEQ0JwVEFNQmdOVkhSTUJBZjhFQWpBQU1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBZEJnTlZIU1VFRmpBVUJnZ3JCZ0VGQlFjREFRWUlLd1lCQlFVSEF3SXdKZ1lEVlIwUkJCOHdIWVlWYzNCcFptWmxPaTh2WVdOdFpTOWhkWFJvTDJWMWh3Ui9BQUFCTUIwR0ExVWREZ1FXQkJUVlFxa3duWnRHMkRYQnJ1dXRYdEFJcVRtODBqQWZCZ05WSFNNRUdEQVdnQlJQdjdwZVB1a2FzbDlYY1FwTHlsWmZCanZlaERBS0JnZ3Foa2pPUFFRREFnTkpBREJHQWlFQXJHb1V1TkJ5TXBMYkpmY1UwVmprT1QvYjlBYjJtUHZINjVQOEhPWHRNUU1DSVFDdWlvNVdPREVCWWp0c1FIbmZJK0swbEo1cEthM25sWFhKSDJhZzlTYjhLdz09In0=","signer":"MCowBQYDK2VwAyEA3MIhdDmSW3EtsNDk34VHK/BNsHqpzN/tzC33z0GgFmc=","signature":"zxOm7IriEs66kxm5POfRE/VPVOaMqPA3/RSycUcg3u2sQLezP1vrXZz3KNWDClz8kaFUs6oEhj1HdT5JQeVjAg=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2026-12-31T12:20:30Z"
    generation: 1
    name: shard-58
    resourceVersion: "235"
    uid: e6fbf120-cbf5-45c1-8bdb-48243aa24e0a
- apiVersion: muster.internal/v1alpha1
  directives: '{"mesh":"acme","members":[{"id":"lab","address":"127.0.0.1:31532","issuedAt":1798716017000}]}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2026-12-31T12:20:46Z"
    generation: 1
    name: value-addresses
    resourceVersion: "277"
    uid: b77b54ac-8cd3-4598-950e-e99f22636946
- apiVersion: muster.internal/v1alpha1
  directives: '{"agent":"MIIB6DCCAY6gAwIBAgITTVVTVAGizAtr0e1205bnKkbAHTAKBggqhkjOPQQDAjA1MQ0wCwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNi0xMi0zMSAzMzU0MmUwHhcNMjYxMjMxMTEyMDEzWhcNMjkwOTI2MTIyMDMwWjAPMQ0wCwYDVQQKEwRhY21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEULong0rA2HYuLJNPY0Gt5ojugsbtTajfLRI8PPkuCyyyXItwyXMKOoIP3P8dV6CcAtQ38sHhU/YuWGk81czh+aOBojCBnzAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggrBgEFBQcDAQYIKwYBBQUHAwIwIAYDVR0RBBkwF4YVc3BpZmZlOi8vYWNtZS9ub2RlL2V1MB0GA1UdDgQWBBRhHbKF39H2NWffgLIVPOWs2G0nXjAfBgNVHSMEGDAWgBRPv7pePukasl9XcQpLylZfBjvehDAKBggqhkjOPQQDAgNIADBFAiAEMDD7CTl/lezqgTJFKM3RrpgGf2Wx4JSWgGibIE0uggIhAPYhLQ6xB7GLxpH6/6Q3+QN38ZTJIapBvNeZtrT1qNzV","authServer":"MIIB7zCCAZSgAwIBAgITTVVTVAGizAtr0QzNKsQr0hh9JzAKBggqhkjOPQQDAjA1MQ0wCwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNi0xMi0zMSAzMzU0MmUwHhcNMjYxMjMxMTEyMDEzWhcNMjkwOTI2MTIyMDMwWjAPMQ0wCwYDVQQKEwRhY21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAETTWHLeX9wJUnzfCMGbVLoAgUAjsTQc1U3AMILs16/LBCqrceVG2KiDZtbgyMVU42pSxIAp12QxqnvM60/yQIoqOBqDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggrBgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRoL2V1hwR/AAABMB0GA1UdDgQWBBTVQqkwnZtG2DXBruutXtAIqTm80jAfBgNVHSMEGDAWgBRPv7pePukasl9XcQpLylZfBjvehDAKBggqhkjOPQQDAgNJADBGAiEArGoUuNByMpLbJfcU0VjkOT/b9Ab2mPvH65P8HOXtMQMCIQCuio5WODEBYjtsQHnfI+K0lJ5pKa3nlXXJH2ag9Sb8Kw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2026-12-31T12:20:30Z"
    generation: 1
    name: value-certificates
    resourceVersion: "236"
    uid: 2997ead1-0cb2-404b-be88-d57c610a5cab
kind: List
metadata:
  resourceVersion: ""
