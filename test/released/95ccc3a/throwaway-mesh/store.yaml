# Configuration of store in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of store.
# The certificates expire on 2029-04-13. "muster renew" extends them. To replace them, and this file:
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
    - "127.0.0.1:21354"
    - "127.0.0.1:20867"
    - "127.0.0.1:21835"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6TCCAY+gAwIBAgIRAMY3vTvE+J+cC2ON0qYmmw0wCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDkgMThj
      MzRhMB4XDTI3MDEwOTE2MzY1MVoXDTI5MDQxMzE3MzY1MVowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABG1GJCXBjaEGPBJlRsveVfOW
      Mvc2l7h4nsbpZEYlve6k485DsqlBVSA0x+aX3oG4mbNF0cb+meb4DkyrGNf4R9uj
      gaUwgaIwDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCMGA1UdEQQcMBqGGHNwaWZmZTovL2FjbWUvbm9k
      ZS9zdG9yZTAdBgNVHQ4EFgQU7RVQAkfPJanquB7zoFDBKHsbC/QwHwYDVR0jBBgw
      FoAU4irMGPmOBt4A6E7YVNDnjaT9cu0wCgYIKoZIzj0EAwIDSAAwRQIhAOIjfT91
      HX1dGRdngztDurBJ9TlKRbxNS88ZLPMqk4CZAiAQFG9B+GHDGgDAqTPuQLiR7JuX
      Z4tT1E6t39lBeTXqcA==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgvktU0JxqCHu6A2v7
      RSqvwIpB67bs/tnaAkFsAcgR/8ChRANCAARtRiQlwY2hBjwSZUbL3lXzljL3Npe4
      eJ7G6WRGJb3upOPOQ7KpQVUgNMfml96BuJmzRdHG/pnm+A5MqxjX+Efb
      -----END PRIVATE KEY-----
    ca: |
      -----BEGIN CERTIFICATE-----
      MIIBrjCCAVOgAwIBAgIQfPioXjhfJgtZk0r51FXIfDAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOSAxOGMz
      NGEwHhcNMjcwMTA5MTYzNTQ1WhcNMzcwMTA2MTczNTQ1WjA1MQ0wCwYDVQQKEwRh
      Y21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOSAxOGMzNGEwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAATZrFn3XdMX63omoLwyQoInmJQ2fcYOEd2avPGC
      cHzudjo6RBFdj2qnDUSjtkvUzWfnI8h1mEVaQ1Ckjn14MgyWo0UwQzASBgNVHRMB
      Af8ECDAGAQH/AgEAMA4GA1UdDwEB/wQEAwIBBjAdBgNVHQ4EFgQU4irMGPmOBt4A
      6E7YVNDnjaT9cu0wCgYIKoZIzj0EAwIDSQAwRgIhAN8KxwzDlQkYYWossJ/u6H6M
      rEKrXI2mRFTTL3gHP2yBAiEAp3T0I99rFtzAp9ZnZ2IXUCfe8btfhC+nm7kKdoio
      8Cg=
      -----END CERTIFICATE-----

# The sign-in server, which lets people sign in. "muster up" starts it if it has users, or policy keys and MUSTER_AUTH_KUBECONFIG.
auth:
  # usersFile: /etc/muster/users.yaml
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB+DCCAZ+gAwIBAgIQE0g7SoCd3FilawmIvPCG/TAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOSAxOGMz
      NGEwHhcNMjcwMTA5MTYzNjUxWhcNMjkwNDEzMTczNjUxWjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE1iGZ23qmhoCV682G++y4i3Kf
      bKo/06eWPryY9VXX2GfL8KcD7RHttwMkAl7K15mVJn/sq4mZzWjIGzWprhi5UqOB
      tjCBszAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwNAYDVR0RBC0wK4YYc3BpZmZlOi8vYWNtZS9hdXRo
      L3N0b3Jlgglsb2NhbGhvc3SHBH8AAAEwHQYDVR0OBBYEFFxkxAaKv6dheENiGNU7
      W+lDPhwiMB8GA1UdIwQYMBaAFOIqzBj5jgbeAOhO2FTQ542k/XLtMAoGCCqGSM49
      BAMCA0cAMEQCIBCQapiz2tNtEMzuQdng3TCxxVpXb+0KqIj0AG+cbLQFAiBoVUx9
      xRIvBZxIqiYk9UPxjZlZ67VmBKZdpdjLwW6Lqw==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgktEc6FXXgAyo6KWm
      gaMr+qCjESBlqOjAtlnDxfyqDlehRANCAATWIZnbeqaGgJXrzYb77LiLcp9sqj/T
      p5Y+vJj1VdfYZ8vwpwPtEe23AyQCXsrXmZUmf+yriZnNaMgbNamuGLlS
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAMXuAZm2x+d6yKv70jZVG3WiP/5umxRfUS7gOHSGt0+k="
    - "MCowBQYDK2VwAyEA+cxdwSyUnUR6cKwg6t6HPo9thzuL7GDW0KHCUOU2gh0="
    - "MCowBQYDK2VwAyEAzo1XUeEnGt5RZs74NYE8I/yjXkKQRNch0oIgmcxfco4="
