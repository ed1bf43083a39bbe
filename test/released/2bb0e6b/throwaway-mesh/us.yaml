# Configuration of us in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of us.
# The certificates expire on 2029-04-14. "muster renew" extends them. To replace them, and this file:
#   muster invite us

nodeId: "us"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's sign-in server is reached.
  apiPort: 26080

gossip:
  bind: "0.0.0.0:23673"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:23673"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:28583"
    - "127.0.0.1:23673"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5TCCAYugAwIBAgIQRdSofoRpF+LjNcGYH41OczAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0xMCBkNjZl
      NTkwHhcNMjcwMTEwMDY0NDA3WhcNMjkwNDE0MDc0NDA3WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEy6gfrmZIQtGyM3t6Lw8LFatk
      8MBk1segOOvlIV4QUKDTbxTq7Ezm6UaNbcjPTpk9BUYilZE/xOQY6T5g9xOmVaOB
      ojCBnzAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwIAYDVR0RBBkwF4YVc3BpZmZlOi8vYWNtZS9ub2Rl
      L3VzMB0GA1UdDgQWBBSja94yoH494yjI0xjuDdm2OlvcxTAfBgNVHSMEGDAWgBSB
      grpXvv9ANQdhkdSR8moxRDuTxzAKBggqhkjOPQQDAgNIADBFAiBA50nrbKpt+Pyy
      IoNk0uJ0eH2O7GZsRLCyEuG5/AGhLgIhAO2dauntNKj6BDbxLyYxk5pWH0bQ3FrG
      Mbv2kvVYO35c
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgA1qT/ctA0lGcURtw
      lSv0Qb9zrU6xL+UoByHynO6eWb6hRANCAATLqB+uZkhC0bIze3ovDwsVq2TwwGTW
      x6A46+UhXhBQoNNvFOrsTObpRo1tyM9OmT0FRiKVkT/E5BjpPmD3E6ZV
      -----END PRIVATE KEY-----
    ca: |
      -----BEGIN CERTIFICATE-----
      MIIBrjCCAVOgAwIBAgIQVAb/Jf1mDymnM2XOBmrKMTAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0xMCBkNjZl
      NTkwHhcNMjcwMTEwMDY0NDA1WhcNMzcwMTA3MDc0NDA1WjA1MQ0wCwYDVQQKEwRh
      Y21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0xMCBkNjZlNTkwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAAQSQ4ghkIpobuZROZ3UP9Siey6ACLl4EUPZ217A
      RCQ+5dWae/EPBFC9paXpmP/z2ozaRz11k6iDzW54rrfWHhR8o0UwQzASBgNVHRMB
      Af8ECDAGAQH/AgEAMA4GA1UdDwEB/wQEAwIBBjAdBgNVHQ4EFgQUgYK6V77/QDUH
      YZHUkfJqMUQ7k8cwCgYIKoZIzj0EAwIDSQAwRgIhAJ0JJsaZeJLx3B1vh5s7D9uB
      smUWlRTJv6wj5rwAczw+AiEAzHSIzMWn9LhQ60QV6Y5hUU67U8kl45QSL+rQGCoy
      DTA=
      -----END CERTIFICATE-----

# The sign-in server, which lets people sign in. "muster up" starts it if it has users, or policy keys and MUSTER_AUTH_KUBECONFIG.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:26080"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6zCCAZKgAwIBAgIRAPrkdETuLhs6KKkxsNJtYWgwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMTAgZDY2
      ZTU5MB4XDTI3MDExMDA2NDQwN1oXDTI5MDQxNDA3NDQwN1owDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABH7M/5S01+2ieLqSqAmOyxIR
      XrSpEm2v5mkICyR9dEFxjVPEvE5AQe751PhdgmWjTG1QxbJySHc8ShqTOtfdoyej
      gagwgaUwDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCYGA1UdEQQfMB2GFXNwaWZmZTovL2FjbWUvYXV0
      aC91c4cEfwAAATAdBgNVHQ4EFgQUfPe63F5ZYoBiYibj1w7Bp3stnpcwHwYDVR0j
      BBgwFoAUgYK6V77/QDUHYZHUkfJqMUQ7k8cwCgYIKoZIzj0EAwIDRwAwRAIgf05a
      /4SZGrOSGPiUqFBtAhGU0eQv/dl4XfksNEXtgJQCIAThS4Y6PJzkLOfPhCbiI4/r
      my5E+8neUtCYPxQHgK84
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg8VqBTlnoDE7D9ML2
      RjYUDECIO7MQjKyq5OJ2KIoVNuuhRANCAAR+zP+UtNftoni6kqgJjssSEV60qRJt
      r+ZpCAskfXRBcY1TxLxOQEHu+dT4XYJlo0xtUMWyckh3PEoakzrX3aMn
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEA+NKx9HPEy4rBuawBsx1uqu/mWvpLufmb5dnWzDU3qwA="
    - "MCowBQYDK2VwAyEA49cE1WRfV6FMD3ZQ9keuifMfIpTWxCPW9rIKdmvfV+g="
    - "MCowBQYDK2VwAyEATxKs1U1YbJ8QuJ0rBlxtdKgyEZuD6jwCpZm5vGQg7lU="
