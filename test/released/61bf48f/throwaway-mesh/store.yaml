# Configuration of store in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of store.
# The certificates expire on 2029-04-12. "muster renew" extends them. To replace them, and this file:
#   muster invite store

nodeId: "store"
mesh: "acme"

cluster:
  # URL of the cluster's API server. Change it with "muster invite --keep-keys --api-endpoint".
  apiEndpoint: "https://api.store.example.com:6443"

# This cluster only dials out. Others reach it through its relays.
outbound: true
# It chooses its relays only among these clusters.
relays:
  - "eu"

gossip:
  # Set this if the cluster reaches others only through a proxy.
  # proxy: http://proxy.example.com:3128
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:23915"
    - "127.0.0.1:29797"
    - "127.0.0.1:20670"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5zCCAY6gAwIBAgIQHx8bLPs8BchI6AYSKlmTXDAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOCBmYWNj
      MjEwHhcNMjcwMTA4MTcyNDUzWhcNMjkwNDEyMTgyNDUzWjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEuknyKem6AJy2JiYE2u3IramM
      Sj5CYuC0tfBLWpOZXvJxGXJAPE52Y+n5EyqZ0ytpLJTE1D+P/fIeHpcCdoC+iKOB
      pTCBojAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwIwYDVR0RBBwwGoYYc3BpZmZlOi8vYWNtZS9ub2Rl
      L3N0b3JlMB0GA1UdDgQWBBT8xSLGbdqgB5Li7/RCOnj0+0dxFTAfBgNVHSMEGDAW
      gBRv9iLnT83qkYPFzZgK+/UAUo3gzTAKBggqhkjOPQQDAgNHADBEAiAXOll7RVG6
      oUi0Jd170N5YD3/Uo+I7riAzIu1q4vxU9AIgR2K7/fTtzqqnjHICCBsjhb/3RppG
      C6WyJmbvFpl3/pg=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgznhB41iUgB0t0kUd
      uN48k3FxeM0ZXG3lGp2GadDF+O2hRANCAAS6SfIp6boAnLYmJgTa7citqYxKPkJi
      4LS18Etak5le8nEZckA8TnZj6fkTKpnTK2kslMTUP4/98h4elwJ2gL6I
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
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB+TCCAaCgAwIBAgIRAKyjM7NoOSbllZ8BNzPj81owCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDggZmFj
      YzIxMB4XDTI3MDEwODE3MjQ1M1oXDTI5MDQxMjE4MjQ1M1owDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABPg28HkERCVtJxWrDA2hh0s8
      BXeyfNBIn+Ii6YuUAVRTrQnFLWx5cEcyvj7RRzHd9GajfgPznKBZjUBjzLlOA1aj
      gbYwgbMwDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMDQGA1UdEQQtMCuGGHNwaWZmZTovL2FjbWUvYXV0
      aC9zdG9yZYIJbG9jYWxob3N0hwR/AAABMB0GA1UdDgQWBBQOrbGf5nRXtbfZKfug
      W9859RsWDzAfBgNVHSMEGDAWgBRv9iLnT83qkYPFzZgK+/UAUo3gzTAKBggqhkjO
      PQQDAgNHADBEAiBrCgTqSD9YaeHhe3MMtD19oaWugGpxQc9XPPyDz9xDcQIgfVHR
      rkyYknfu7h8ym0z5tacBrZYdmgxLVNTJqyqOAWM=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgi4aGB8IBGIkOO9cq
      kyifDoHPySORZNN3+9e5f00+GUKhRANCAAT4NvB5BEQlbScVqwwNoYdLPAV3snzQ
      SJ/iIumLlAFUU60JxS1seXBHMr4+0Ucx3fRmo34D85ygWY1AY8y5TgNW
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAThUUNm2w5gFXNVErT4SzaWJgxoMmRudZOnyI+HG/Suc="
    - "MCowBQYDK2VwAyEAjLfU2KqHSDMLpZ60Wn6wuqHNV48L0p4WSn81Z2oZu38="
    - "MCowBQYDK2VwAyEA31K1apNuo0+np/yO80B3FMWth1GBLCOI5pIhugOxOAg="
