# Configuration of us in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of us.
# The certificates expire on 2029-04-12. "muster renew" extends them. To replace them, and this file:
#   muster invite us

nodeId: "us"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's sign-in server is reached.
  apiPort: 28730

gossip:
  bind: "0.0.0.0:23632"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:23632"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:23915"
    - "127.0.0.1:23632"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5jCCAYugAwIBAgIQOkpdgdIsfAd2Bz4p4JFF1DAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOCBmYWNj
      MjEwHhcNMjcwMTA4MTcyNDQ2WhcNMjkwNDEyMTgyNDQ2WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEEb65rfQkpYqUHz5VdpngYxN7
      wIlCbV1EWJXS6DQ/9G8lY9GyQ/h15W5ivsjhTpY+e9vScSNiQPl97IC8bKIud6OB
      ojCBnzAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwIAYDVR0RBBkwF4YVc3BpZmZlOi8vYWNtZS9ub2Rl
      L3VzMB0GA1UdDgQWBBTZQWS5Xk7M63WGphAvzzhwHcVWmjAfBgNVHSMEGDAWgBRv
      9iLnT83qkYPFzZgK+/UAUo3gzTAKBggqhkjOPQQDAgNJADBGAiEA2LCjt2Hm+srC
      JoadyykG7M4yrv2jK6MXtCuRRjtTKw8CIQCZHrTncsejQphmOsay/wnLSZUsxq+w
      iqcK7dfy1xNLKw==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgUQuNfTOYOu2wJd0T
      HUscMyFZzj/qGvmBGj3ZDZOBRx2hRANCAAQRvrmt9CSlipQfPlV2meBjE3vAiUJt
      XURYldLoND/0byVj0bJD+HXlbmK+yOFOlj5729JxI2JA+X3sgLxsoi53
      -----END PRIVATE KEY-----
    ca: |
      -----BEGIN CERTIFICATE-----
      MIIBrTCCAVOgAwIBAgIQHjeRDQ0+CLyfTbxuC2KH0TAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOCBmYWNj
      MjEwHhcNMjcwMTA4MTcyNDQ1WhcNMzcwMTA1MTgyNDQ1WjA1MQ0wCwYDVQQKEwRh
      Y21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOCBmYWNjMjEwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAARYiUpNSZ+yPTbvyoAuSkNzpnqtBOfhEagy814F
      cn92ew6Q3GMVyQsfu+/P5tLuy499RTKxfApj8xYqqIFRwBD6o0UwQzASBgNVHRMB
      Af8ECDAGAQH/AgEAMA4GA1UdDwEB/wQEAwIBBjAdBgNVHQ4EFgQUb/Yi50/N6pGD
      xc2YCvv1AFKN4M0wCgYIKoZIzj0EAwIDSAAwRQIhAKBINNOIrVO+N9ZSfN2LyqAt
      rJT+WzOv9t2QZQvRRi9NAiAiQjml1qkrB6pL9pz4dHaJoF0UwnnaqImqLTxLPgUx
      Ng==
      -----END CERTIFICATE-----

# The sign-in server, which lets people sign in. "muster up" starts it if it has users, or policy keys and MUSTER_AUTH_KUBECONFIG.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:28730"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6zCCAZGgAwIBAgIQRDtCFEBgHqQJdZIdac3i7TAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOCBmYWNj
      MjEwHhcNMjcwMTA4MTcyNDQ2WhcNMjkwNDEyMTgyNDQ2WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEXCHeiuxHfpDVr1qRlKNmu0I7
      jriEu7sEZqqYoa0lIPEph3rDXQFuHh9WpaZV4WytWefW53TqJqGYnR3aGA851aOB
      qDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRo
      L3VzhwR/AAABMB0GA1UdDgQWBBR+9sUz1HRshNrxWVf5f3uq6OcpuTAfBgNVHSME
      GDAWgBRv9iLnT83qkYPFzZgK+/UAUo3gzTAKBggqhkjOPQQDAgNIADBFAiB2mr7P
      L0EtOOhG7AInwX6VXjJyRy008He+a5A/yeqciQIhAMg4NR6H0YGh8R4v6gOrveha
      +qYbaHRmOtww4aqZwWRA
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQggQGn78Xf/Qhc6PBB
      9+GwdrwJIOp6aqfNtz/RfU0FqhihRANCAARcId6K7Ed+kNWvWpGUo2a7QjuOuIS7
      uwRmqpihrSUg8SmHesNdAW4eH1alplXhbK1Z59bndOomoZidHdoYDznV
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAThUUNm2w5gFXNVErT4SzaWJgxoMmRudZOnyI+HG/Suc="
    - "MCowBQYDK2VwAyEAjLfU2KqHSDMLpZ60Wn6wuqHNV48L0p4WSn81Z2oZu38="
    - "MCowBQYDK2VwAyEA31K1apNuo0+np/yO80B3FMWth1GBLCOI5pIhugOxOAg="
