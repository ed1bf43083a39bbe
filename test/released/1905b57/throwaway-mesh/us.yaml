# Configuration of us in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of us.
# The certificates expire on 2029-04-04. "muster renew" extends them. To replace them, and this file:
#   muster invite us

nodeId: "us"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's auth server is reached.
  apiPort: 31030

gossip:
  bind: "0.0.0.0:31276"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:31276"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:29214"
    - "127.0.0.1:31276"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5jCCAYygAwIBAgIRAIeggQg1uKt6YmcH8BJmsj0wCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjYtMTItMzEgMzM1
      NDJlMB4XDTI2MTIzMTExMjAxNFoXDTI5MDQwNDEyMjAxNFowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABOetMMC5Nk/ZV1D3m3MX7fi+
      zjVYofbOqLPKY3QVtOsZfdQsdKmkPVbak/cJRdQ+wsU1BRN9SgWlMY1LNUHDXyWj
      gaIwgZ8wDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCAGA1UdEQQZMBeGFXNwaWZmZTovL2FjbWUvbm9k
      ZS91czAdBgNVHQ4EFgQUTGGttSSvvbj5ENPA8zro22Gvfy4wHwYDVR0jBBgwFoAU
      T7+6Xj7pGrJfV3EKS8pWXwY73oQwCgYIKoZIzj0EAwIDSAAwRQIhAPPcNjpqKTlL
      Z9WaQ83n0trCRUeKucBeMMxEo4mZtpqCAiA+VPvOj/Qm955d9FajM1TSNG40/UZB
      i418zdzWQT4GdQ==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgpeGL1wBvFNwNE2n7
      2iY5lUxHonPz/T9eGv9KLBFqYgehRANCAATnrTDAuTZP2VdQ95tzF+34vs41WKH2
      zqizymN0FbTrGX3ULHSppD1W2pP3CUXUPsLFNQUTfUoFpTGNSzVBw18l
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
  bind: "0.0.0.0:31030"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6jCCAZGgAwIBAgIQYSJF/3dOSc9/gU2PV08kQDAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNi0xMi0zMSAzMzU0
      MmUwHhcNMjYxMjMxMTEyMDE0WhcNMjkwNDA0MTIyMDE0WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAERK4G960TiNOgoUZVaBJkeF6P
      TvMKh7F8ddgmRbYDAXZSRGX7PoCYR5YUqszKFUiAr6FhIiC6xYdfFrErP4lj4aOB
      qDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRo
      L3VzhwR/AAABMB0GA1UdDgQWBBRpV/ruBzgZQ1ie+5q7eItcK6CHoTAfBgNVHSME
      GDAWgBRPv7pePukasl9XcQpLylZfBjvehDAKBggqhkjOPQQDAgNHADBEAiAKFC5+
      14eYIqiSkpbL9TP9AJjFsTM2l7F1rURAclxd4QIgFMdaznAATC3OtLXZM4Hd2gXK
      De5k5Dn6jT3YOeNzRAk=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgU7Tpsn1G8qFetB8O
      wSfWr8vZ4GIiu0hdA0zHbWnZ9CahRANCAARErgb3rROI06ChRlVoEmR4Xo9O8wqH
      sXx12CZFtgMBdlJEZfs+gJhHlhSqzMoVSICvoWEiILrFh18WsSs/iWPh
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEA3MIhdDmSW3EtsNDk34VHK/BNsHqpzN/tzC33z0GgFmc="
    - "MCowBQYDK2VwAyEAIcDqx/+a3fxSOeKIUjscXn6+rYtvKj27QoACgNaUi1s="
    - "MCowBQYDK2VwAyEAhGaDLDRYp8OAqZ63/upSpnxEJZR9K9IM1HPyUtOpulg="
