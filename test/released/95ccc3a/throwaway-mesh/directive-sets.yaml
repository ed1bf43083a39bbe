apiVersion: v1
items:
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"policy","name":"","version":1799516185450,"content":"dXNlcnM6CiAgLSBuYW1lOiBhbGljZQogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBU0xZc21NQ0VkMVJ2VTFZeFNwUW1iaHc1djBSTVFjSFZIVE8xbDZKMXNzOD0KICAgIGdyYW50czoKICAgICAgLSByb2xlOiBtdXN0ZXItdmlldwogICAgICAgIHBlcmlvZDogOGgKICAtIG5hbWU6IGJvYgogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBZ2RzOUhwOFJWU1ZCM25IaGZVYmIvNVBYYk5kMG41b0MxU3BaTHZXclZvaz0KICAgIGdyb3VwczoKICAgICAgLSBkZXZlbG9wZXJzCiAgLSBuYW1lOiBjYXJvbAogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBSVdjVGo3TWJWeTZwTUo5UW5Bck90UURXd0RmQkZxdkRKYmNLRlRGNmNMQT0KICAgIGdyb3VwczoKICAgICAgLSBkZXZlbG9wZXJzCnJ1bGVzOgogIC0gd2hlbjoKICAgICAgZ3JvdXBzOiBkZXZlbG9wZXJzCiAgICBjbHVzdGVyczogZW52IGluIChkZXYscHJvZCkKICAgIGdyYW50czoKICAgICAgLSByb2xlOiB2aWV3CiAgICAgICAgcGVyaW9kOiA4aAogIC0gd2hlbjoKICAgICAgZ3JvdXBzOiBkZXZlbG9wZXJzCiAgICBncmFudHM6CiAgICAgIC0gcm9sZTogZWRpdAogICAgICAgIHBlcmlvZDogMWgKICAgICAgICBuYW1lc3BhY2VzOgogICAgICAgICAgLSBzaG9wCiAgICAgICAgY2x1c3RlcklkczoKICAgICAgICAgIC0gZXUK","signer":"MCowBQYDK2VwAyEAMXuAZm2x+d6yKv70jZVG3WiP/5umxRfUS7gOHSGt0+k=","signature":"9LVph/hkV+8QZ0cd7hUL/fzhLiQsvypMn8j5j7BWXG7xAyP/Or9CCnEvlB6usKqkyJ8tGgIt4rXjS/1boCiBAA=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-09T17:36:25Z"
    generation: 1
    name: policy
    resourceVersion: "233"
    uid: 7e599050-a962-4e60-b83a-4854d40ea6f8
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"block","name":"carol","version":1799516198206,"content":"eyJibG9ja2VkIjpmYWxzZSwic3ViamVjdHMiOlsiTUNvd0JRWURLMlZ3QXlFQUlXY1RqN01iVnk2cE1KOVFuQXJPdFFEV3dEZkJGcXZESmJjS0ZURjZjTEE9Il0sInNpbmNlIjoxNzk5NTE2MTkyOTU0fQ==","signer":"MCowBQYDK2VwAyEAMXuAZm2x+d6yKv70jZVG3WiP/5umxRfUS7gOHSGt0+k=","signature":"vMIZs8ktu98lrwERbfNEUI1LIYsmzAeKJY0UsM8m+6mjwqhUrNc3C9tjO348hwgBjsJLbkJ3uZ5BMAZlUw8xBw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-09T17:36:33Z"
    generation: 2
    name: shard-1
    resourceVersion: "238"
    uid: 7dd544d3-40aa-4c47-9bec-ceeb4f00c7f8
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"retirement","name":"MCowBQYDK2VwAyEAzo1XUeEnGt5RZs74NYE8I/yjXkKQRNch0oIgmcxfco4=","version":1799516238479,"content":"eyJyZXRpcmVkIjp0cnVlfQ==","signer":"MCowBQYDK2VwAyEAMXuAZm2x+d6yKv70jZVG3WiP/5umxRfUS7gOHSGt0+k=","signature":"cDA2ox0Kd8NsSnH502Qx1FAGMrfpMA3ZgD6pH9phBd6ZWPdbUoj9igQPcieidE0qlnalhYFEEaqbECdN/7QACw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-09T17:37:18Z"
    generation: 1
    name: shard-10
    resourceVersion: "253"
    uid: d0d789c3-779f-447c-89cf-85aee7d968f3
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"us","version":1799516202955,"content":"eyJyZXZva2VkIjp0cnVlLCJpc3N1ZWQiOjE3OTk1MTI2MDE5MDN9","signer":"MCowBQYDK2VwAyEAMXuAZm2x+d6yKv70jZVG3WiP/5umxRfUS7gOHSGt0+k=","signature":"Be0iNm+eookAogkuAiaPnhwYPmhiu78XKx/vodHMz81ibguzTqQgkl5+eQbjFzMA6JRlaWjmNM4fu7cEdYxOBQ=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-09T17:36:43Z"
    generation: 1
    name: shard-11
    resourceVersion: "240"
    uid: e285883d-f7bd-46e0-9770-9efa62b5b1a9
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"block","name":"bob","version":1799516188929,"content":"eyJibG9ja2VkIjp0cnVlLCJzdWJqZWN0cyI6WyIwMHUxYTJiM2M0IiwiTUNvd0JRWURLMlZ3QXlFQWdkczlIcDhSVlNWQjNuSGhmVWJiLzVQWGJOZDBuNW9DMVNwWkx2V3JWb2s9Il0sInNpbmNlIjoxNzk5NTE2MTg4ODcxLCJyZWFzb24iOiJUSUNLRVQtNyJ9","signer":"MCowBQYDK2VwAyEA+cxdwSyUnUR6cKwg6t6HPo9thzuL7GDW0KHCUOU2gh0=","signature":"RsaQw9ufeplm9I93gUi8tfbj53c0GMdLw+qr4ySBiMqwSeObwy3bwI7Rckxop+LfZ2A0Dh/qBzPcCBtDDxRpBQ=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-09T17:36:29Z"
    generation: 1
    name: shard-20
    resourceVersion: "234"
    uid: 5d9d173d-799e-461d-946e-22a3b91a2cf3
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"store","version":1799516212000,"content":"eyJyZXZva2VkIjpmYWxzZSwiZnJvbSI6MTc5OTUxMjYxMTAwMH0=","signer":"MCowBQYDK2VwAyEAMXuAZm2x+d6yKv70jZVG3WiP/5umxRfUS7gOHSGt0+k=","signature":"Gwf09Q+BeLnlhYn3xcCndQ8SeCMDJYkn/f78gPo94W/c14ETCHcP08puB7ZRIYM4u7REAE2ayHhmEdVcSSKKAg=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-09T17:36:48Z"
    generation: 2
    name: shard-39
    resourceVersion: "245"
    uid: b58254b7-e20f-4456-971c-8db5f2a969c4
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"kiosk","version":1799516223504,"content":"eyJyZXZva2VkIjpmYWxzZSwiZnJvbSI6MTc5OTUxMjYyMjQ0MiwicmVtb3ZlZCI6dHJ1ZX0=","signer":"MCowBQYDK2VwAyEAMXuAZm2x+d6yKv70jZVG3WiP/5umxRfUS7gOHSGt0+k=","signature":"ZRuVONlA00SuCIrTNzY9S3TRrq6MsYxXZUZYNh5RZIJhfKgMMqW5OlOW2yV/n7fhq9n+b4EK/x7UfYhuMjVSDw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-09T17:37:03Z"
    generation: 1
    name: shard-44
    resourceVersion: "247"
    uid: f117caba-ac6a-4848-aa9e-41ebcc6931e6
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"certificate","name":"eu","version":1799516231772,"content":"eyJhZ2VudCI6Ik1JSUI2RENDQVk2Z0F3SUJBZ0lUVFZWVFZBR2krNGFTKzl1NVM0Nk50YUdZUnpBS0JnZ3Foa2pPUFFRREFqQTFNUTB3Q3dZRFZRUUtFd1JoWTIxbE1TUXdJZ1lEVlFRREV4dE5kWE4wWlhJZ1EwRWdNakF5Tnkwd01TMHdPU0F4T0dNek5HRXdIaGNOTWpjd01UQTVNVFl6TlRVMVdoY05Namt4TURBMU1UY3pOekV3V2pBUE1RMHdDd1lEVlFRS0V3UmhZMjFsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFUVFTQTJzNE40bFJNNXlBQWRDRlFoZWh0UzU0Ui90TStDaVppdHp5TFFqQ3d1TWU0bUtBU2twbDN0REJ0eGhtaWlEeGhUMit6d012ZEFhbEZ6VW5RRzZPQm9qQ0JuekFNQmdOVkhSTUJBZjhFQWpBQU1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBZEJnTlZIU1VFRmpBVUJnZ3JCZ0VGQlFjREFRWUlLd1lCQlFVSEF3SXdJQVlEVlIwUkJCa3dGNFlWYzNCcFptWmxPaTh2WVdOdFpTOXViMlJsTDJWMU1CMEdBMVVkRGdRV0JCVHdha0ZMQVdZdngxRkNSdS8zbU5tODZ1bURXVEFmQmdOVkhTTUVHREFXZ0JUaUtzd1krWTRHM2dEb1R0aFUwT2VOcFAxeTdUQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpQkhyenhWdDVXbVVoRWhOMEFNMi8vTnYyYkNkdCtDcks1RXBiaS9EM0g3UHdJaEFPNTM2aC9wMUljeW1hVTl6aDhVcGoxeDE4Q3RiQnJyblN1amxESjNlaUVHIiwiYXV0aFNlcnZlciI6Ik1JSUI3akNDQVpTZ0F3SUJBZ0lUVFZWVFZBR2krNGFTKzFnZUdVZ2Q2dG13OURBS0JnZ3Foa2pPUFFRREFqQTFNUTB3Q3dZRFZRUUtFd1JoWTIxbE1TUXdJZ1lEVlFRREV4dE5kWE4wWlhJZ1EwRWdNakF5Tnkwd01TMHdPU0F4T0dNek5HRXdIaGNOTWpjd01UQTVNVFl6TlRVMVdoY05Namt4TURBMU1UY3pOekV3V2pBUE1RMHdDd1lEVlFRS0V3UmhZMjFsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFS2d2c0pwdDQ4aXg4a3JjL1dweG9vT0pPSGV5UGpxRUFCNHdTWXJYZlRLU3RrTGpRZFlncmZLTHZKUThnRUliZ08ySEVBWE5FMlJROXpwaGU5aGQxZjZPQnFEQ0JwVEFNQmdOVkhSTUJBZjhFQWpBQU1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBZEJnTlZIU1VFRmpBVUJnZ3JCZ0VGQlFjREFRWUlLd1lCQlFVSEF3SXdKZ1lEVlIwUkJCOHdIWVlWYzNCcFptWmxPaTh2WVdOdFpTOWhkWFJvTDJWMWh3Ui9BQUFCTUIwR0ExVWREZ1FXQkJSTnErNng0YjlqTDAvS2FnR3FHTEZFditzanlEQWZCZ05WSFNNRUdEQVdnQlRpS3N3WStZNEczZ0RvVHRoVTBPZU5wUDF5N1RBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlFQXJPTnpEQXBFUXJ0QzhBV1BTZVhoMkJOaExBaGRpN28vd0UycldGeFl0YmtDSUFSM29IblpELzAweG5GSFlnaTJ4QlVOZzVIcERTSnpUOXYzQ1RBdzYyMjUifQ==","signer":"MCowBQYDK2VwAyEAMXuAZm2x+d6yKv70jZVG3WiP/5umxRfUS7gOHSGt0+k=","signature":"vlyirucXfpDx0LFDK4lVM6h0IN7vRl7oB0z/i71DdAffdnvNPPyPwzEq9ROmO3Zg3q0/LR5Z1YiVsxJooUhlCg=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-09T17:37:12Z"
    generation: 1
    name: shard-58
    resourceVersion: "250"
    uid: 2db39a93-9623-46b9-8d4d-6116c3fededf
- apiVersion: muster.internal/v1alpha1
  directives: '{"mesh":"acme","members":[{"id":"lab","address":"127.0.0.1:20867","issuedAt":1799512570000}]}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-09T17:38:50Z"
    generation: 1
    name: value-addresses
    resourceVersion: "318"
    uid: 7ab843bc-0141-4ca5-b8b8-90ec65a644fc
- apiVersion: muster.internal/v1alpha1
  directives: '{"agent":"MIIB6DCCAY6gAwIBAgITTVVTVAGi+4aS+9u5S46NtaGYRzAKBggqhkjOPQQDAjA1MQ0wCwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOSAxOGMzNGEwHhcNMjcwMTA5MTYzNTU1WhcNMjkxMDA1MTczNzEwWjAPMQ0wCwYDVQQKEwRhY21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEQQSA2s4N4lRM5yAAdCFQhehtS54R/tM+CiZitzyLQjCwuMe4mKASkpl3tDBtxhmiiDxhT2+zwMvdAalFzUnQG6OBojCBnzAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggrBgEFBQcDAQYIKwYBBQUHAwIwIAYDVR0RBBkwF4YVc3BpZmZlOi8vYWNtZS9ub2RlL2V1MB0GA1UdDgQWBBTwakFLAWYvx1FCRu/3mNm86umDWTAfBgNVHSMEGDAWgBTiKswY+Y4G3gDoTthU0OeNpP1y7TAKBggqhkjOPQQDAgNIADBFAiBHrzxVt5WmUhEhN0AM2//Nv2bCdt+CrK5Epbi/D3H7PwIhAO536h/p1IcymaU9zh8Upj1x18CtbBrrnSujlDJ3eiEG","authServer":"MIIB7jCCAZSgAwIBAgITTVVTVAGi+4aS+1geGUgd6tmw9DAKBggqhkjOPQQDAjA1MQ0wCwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOSAxOGMzNGEwHhcNMjcwMTA5MTYzNTU1WhcNMjkxMDA1MTczNzEwWjAPMQ0wCwYDVQQKEwRhY21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEKgvsJpt48ix8krc/WpxooOJOHeyPjqEAB4wSYrXfTKStkLjQdYgrfKLvJQ8gEIbgO2HEAXNE2RQ9zphe9hd1f6OBqDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggrBgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRoL2V1hwR/AAABMB0GA1UdDgQWBBRNq+6x4b9jL0/KagGqGLFEv+sjyDAfBgNVHSMEGDAWgBTiKswY+Y4G3gDoTthU0OeNpP1y7TAKBggqhkjOPQQDAgNIADBFAiEArONzDApEQrtC8AWPSeXh2BNhLAhdi7o/wE2rWFxYtbkCIAR3oHnZD/00xnFHYgi2xBUNg5HpDSJzT9v3CTAw6225"}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2027-01-09T17:37:12Z"
    generation: 1
    name: value-certificates
    resourceVersion: "251"
    uid: 5b16d2db-7c20-40f4-912c-42dc6798a1c1
kind: List
metadata:
  resourceVersion: ""
