# Configuration of eu in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of eu.
# The certificates expire on 2029-04-12. "muster renew" extends them. To replace them, and this file:
#   muster invite eu

nodeId: "eu"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's sign-in server is reached.
  apiPort: 25538

gossip:
  bind: "0.0.0.0:23915"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:23915"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:23915"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5TCCAYygAwIBAgIRALMqHx0btXzSxUzTfpFYveQwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDggZmFj
      YzIxMB4XDTI3MDEwODE3MjQ0NloXDTI5MDQxMjE4MjQ0NlowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABC126YPfVE9pFCWLEBEKwt5P
      VEfnc1w7J9V3kIbv4D5jYTLehuWaX/EseMh9Hgo00o7JHSdK+5fiYjNnEGpcKWij
      gaIwgZ8wDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCAGA1UdEQQZMBeGFXNwaWZmZTovL2FjbWUvbm9k
      ZS9ldTAdBgNVHQ4EFgQUDmGSOxExabDqdubB+jQ4SXq2jC0wHwYDVR0jBBgwFoAU
      b/Yi50/N6pGDxc2YCvv1AFKN4M0wCgYIKoZIzj0EAwIDRwAwRAIgC+GugVYKSlbK
      y0PtU6C/5ydOI1YGqmD/PSvJagPtruMCIH0ptC72Lbo9u6oqHamJALS7QHMkxH9T
      yA071luMdLmc
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgKXZjyF6PlOAiQlB0
      LeGln3DEZludwRNKo4MWAuf9AGKhRANCAAQtdumD31RPaRQlixARCsLeT1RH53Nc
      OyfVd5CG7+A+Y2Ey3oblml/xLHjIfR4KNNKOyR0nSvuX4mIzZxBqXClo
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
  bind: "0.0.0.0:25538"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6zCCAZGgAwIBAgIQSXCZfddX76Ji2bIzjyDpljAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOCBmYWNj
      MjEwHhcNMjcwMTA4MTcyNDQ2WhcNMjkwNDEyMTgyNDQ2WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEllBDKg5PyaUI+aFK+8jij+Ry
      CNPLqSlkpWQnsz7qHVwqcEBZwRndbETTcUULbt2OzTazm17p+P5Lh3rLtV9daaOB
      qDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRo
      L2V1hwR/AAABMB0GA1UdDgQWBBSl6PxFWvLpwToFr8Xuu+E4vmHIXDAfBgNVHSME
      GDAWgBRv9iLnT83qkYPFzZgK+/UAUo3gzTAKBggqhkjOPQQDAgNIADBFAiAVVhIT
      jEf7Xl1ll9e8YsmhnTDAOfBE5OnK2bJ3kxQHrQIhAJUQAahCd9IxXli6369BFEVj
      +dvZb440vcmPjyQwUXSf
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgG8ganoZ8qRpeFmSk
      zjf+WmJ55pZpLDoYAuGrnxlKj9+hRANCAASWUEMqDk/JpQj5oUr7yOKP5HII08up
      KWSlZCezPuodXCpwQFnBGd1sRNNxRQtu3Y7NNrObXun4/kuHesu1X11p
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAThUUNm2w5gFXNVErT4SzaWJgxoMmRudZOnyI+HG/Suc="
    - "MCowBQYDK2VwAyEAjLfU2KqHSDMLpZ60Wn6wuqHNV48L0p4WSn81Z2oZu38="
    - "MCowBQYDK2VwAyEA31K1apNuo0+np/yO80B3FMWth1GBLCOI5pIhugOxOAg="
