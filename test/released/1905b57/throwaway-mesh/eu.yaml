# Configuration of eu in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of eu.
# The certificates expire on 2029-04-04. "muster renew" extends them. To replace them, and this file:
#   muster invite eu

nodeId: "eu"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's auth server is reached.
  apiPort: 28813

gossip:
  bind: "0.0.0.0:29214"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:29214"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:29214"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5jCCAYygAwIBAgIRALyH1y6x4BhOVcnLGobrTigwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjYtMTItMzEgMzM1
      NDJlMB4XDTI2MTIzMTExMjAxM1oXDTI5MDQwNDEyMjAxM1owDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABFC6J4NKwNh2LiyTT2NBreaI
      7oLG7U2o3y0SPDz5LgssslyLcMlzCjqCD9z/HVegnALUN/LB4VP2LlhpPNXM4fmj
      gaIwgZ8wDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCAGA1UdEQQZMBeGFXNwaWZmZTovL2FjbWUvbm9k
      ZS9ldTAdBgNVHQ4EFgQUYR2yhd/R9jVn34CyFTzlrNhtJ14wHwYDVR0jBBgwFoAU
      T7+6Xj7pGrJfV3EKS8pWXwY73oQwCgYIKoZIzj0EAwIDSAAwRQIgW0z3Jowbzlgh
      39c21wF7/f+JB1txvX22dXKJFp1M7RgCIQC3ZKrGl+qpBGDgxHM9Fk/IWKhgv+Jo
      5ngvE2d9TGSXbg==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgPNQ0qxYmm+y1/GlI
      RP+Uy4WHCESJOOoORD2Vl+HiPzyhRANCAARQuieDSsDYdi4sk09jQa3miO6Cxu1N
      qN8tEjw8+S4LLLJci3DJcwo6gg/c/x1XoJwC1DfyweFT9i5YaTzVzOH5
      -----END PRIVATE KEY-----
    ca: |
      -----BEGIN CERTIFICATE-----
      MIIBrDCCAVOgAwIBAgIQbw9U48yf+jn+56rJPtYPTDAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNi0xMi0zMSAzMzU0
      MmUwHhcNMjYxMjMxMTEyMDEwWhcNMzYxMjI4MTIyMDEwWjA1MQ0wCwYDVQQKEwRh
      Y21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNi0xMi0zMSAzMzU0MmUwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAAS29aJsHYCfnom+oDsBY9Scv3qsBO+TSRzg5GMH
      tPLDU9l7LFnLJjNUZP+mtFJj8ctKmpTy3XFbwf0LSd2xkLgho0UwQzASBgNVHRMB
      Af8ECDAGAQH/AgEAMA4GA1UdDwEB/wQEAwIBBjAdBgNVHQ4EFgQUT7+6Xj7pGrJf
      V3EKS8pWXwY73oQwCgYIKoZIzj0EAwIDRwAwRAIgNceIQrv0CZKxAsiiNG3hNpgL
      LlGPXT7DyfPSgOD8ZzACIHlAxo/UYzVicazuyTEU6+bwyxVEMEMCDaKV3G+A5Vwy
      -----END CERTIFICATE-----

# The auth server, which lets people sign in. "muster up" starts it if it has users, or policy keys and access to Kubernetes.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:28813"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6zCCAZKgAwIBAgIRAIvKT9fi+gRasQwTz14GC78wCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjYtMTItMzEgMzM1
      NDJlMB4XDTI2MTIzMTExMjAxM1oXDTI5MDQwNDEyMjAxM1owDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABE01hy3l/cCVJ83wjBm1S6AI
      FAI7E0HNVNwDCC7NevywQqq3HlRtiog2bW4MjFVONqUsSAKddkMap7zOtP8kCKKj
      gagwgaUwDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCYGA1UdEQQfMB2GFXNwaWZmZTovL2FjbWUvYXV0
      aC9ldYcEfwAAATAdBgNVHQ4EFgQU1UKpMJ2bRtg1wa7rrV7QCKk5vNIwHwYDVR0j
      BBgwFoAUT7+6Xj7pGrJfV3EKS8pWXwY73oQwCgYIKoZIzj0EAwIDRwAwRAIgIK6P
      PcOmoRuKoDMsXLoIEWwooPuyZ5tyDOnswCUZLfMCIF0hHXjUx6a1LA8odTL9Mekv
      xSjz/MSy+N5ojDsWyxCc
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgJeztamSolTtRfds8
      HJKusBSunU2k3WA/+CBwmGS5TuuhRANCAARNNYct5f3AlSfN8IwZtUugCBQCOxNB
      zVTcAwguzXr8sEKqtx5UbYqINm1uDIxVTjalLEgCnXZDGqe8zrT/JAii
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEA3MIhdDmSW3EtsNDk34VHK/BNsHqpzN/tzC33z0GgFmc="
    - "MCowBQYDK2VwAyEAIcDqx/+a3fxSOeKIUjscXn6+rYtvKj27QoACgNaUi1s="
    - "MCowBQYDK2VwAyEAhGaDLDRYp8OAqZ63/upSpnxEJZR9K9IM1HPyUtOpulg="
