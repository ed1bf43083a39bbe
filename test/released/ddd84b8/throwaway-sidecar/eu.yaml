# Configuration of eu in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of eu.
# The certificates expire on 2029-04-07. "muster renew" extends them. To replace them, and this file:
#   muster invite eu

nodeId: "eu"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's sign-in server is reached.
  apiPort: 8443

gossip:
  bind: "0.0.0.0:39363"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:39363"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:39363"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5zCCAYygAwIBAgIRAPjpfuDx/9iEgG09NQT8lyYwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDMgZjc0
      MWI1MB4XDTI3MDEwMzAyMzQzN1oXDTI5MDQwNzAzMzQzN1owDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABFRT24HNd9t1vjdCjR9efnJ+
      swgYOxmS1VnjW2wOcE2TtOxp+jQGZqVJCA23bKE8qMqu9e7Yvn+VuIkcYBZ7nyCj
      gaIwgZ8wDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCAGA1UdEQQZMBeGFXNwaWZmZTovL2FjbWUvbm9k
      ZS9ldTAdBgNVHQ4EFgQUQVl41VnAWZn4WQzNuhB+FiAWJCIwHwYDVR0jBBgwFoAU
      8qXvzkp5EMGeMara0DgpCTqtLnUwCgYIKoZIzj0EAwIDSQAwRgIhALbi1oACM7Wp
      iGz8oDVyP4UL15YMQJgpeX93O+Y72mfHAiEAnUlO9BEMvqmQn7rudiBwCk/IuhvI
      aLn3gKOLsCalCDA=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgJCAkglj7boc/sfO8
      V0fFHpg5mDaaPkBKJOSX/knX6wWhRANCAARUU9uBzXfbdb43Qo0fXn5yfrMIGDsZ
      ktVZ41tsDnBNk7Tsafo0BmalSQgNt2yhPKjKrvXu2L5/lbiJHGAWe58g
      -----END PRIVATE KEY-----
    ca: |
      -----BEGIN CERTIFICATE-----
      MIIBrjCCAVOgAwIBAgIQE66ILcon0pKjsB1KiOXfYDAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMyBmNzQx
      YjUwHhcNMjcwMTAzMDIzNDM2WhcNMzYxMjMxMDMzNDM2WjA1MQ0wCwYDVQQKEwRh
      Y21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMyBmNzQxYjUwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAAT80YvUAi4gFBEwi4QpGKBRlXkkXlWuGPwF+tQl
      PNMzZ/fBv6qk1zjC36KuljUJEW+y/qmx2bqzZIpE3MvJaluco0UwQzASBgNVHRMB
      Af8ECDAGAQH/AgEAMA4GA1UdDwEB/wQEAwIBBjAdBgNVHQ4EFgQU8qXvzkp5EMGe
      Mara0DgpCTqtLnUwCgYIKoZIzj0EAwIDSQAwRgIhANi5CMc7sj0YwysRFDCqKB8w
      QQSefnTwsjuAGNeLGmWJAiEA5oHLSsOK94LzH7tcnaL5ouqY82Nok75FLxIOAsSB
      tus=
      -----END CERTIFICATE-----

# The sign-in server, which lets people sign in. "muster up" starts it if it has users, or policy keys and access to Kubernetes.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:8443"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6jCCAZGgAwIBAgIQXCZezsFlKKHIRYekzTsMMjAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMyBmNzQx
      YjUwHhcNMjcwMTAzMDIzNDM3WhcNMjkwNDA3MDMzNDM3WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE/4Ph9xrPbMgLlVsGJLmEtvEP
      SvAw8tyd9sY3eumG1cJisCDjGSeCE8AbL5D7pW+ij/Ed9MegekcHCu06ubVAvqOB
      qDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRo
      L2V1hwR/AAABMB0GA1UdDgQWBBSS+4WVdAaI/uDnuiiG3YovLrYnAjAfBgNVHSME
      GDAWgBType/OSnkQwZ4xqtrQOCkJOq0udTAKBggqhkjOPQQDAgNHADBEAiAwxveS
      DdW+MaKy4F1KuXgdzA3n831U2ts4c2wVrHN04QIgJorJpX2tk56fzDcbpwRVdAbF
      qQmy8nwDgDvRQJg3WvA=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgkYj1gbGoq7SDockM
      VxbqUjIHySk6BMxipxDsixKdSvGhRANCAAT/g+H3Gs9syAuVWwYkuYS28Q9K8DDy
      3J32xjd66YbVwmKwIOMZJ4ITwBsvkPulb6KP8R30x6B6RwcK7Tq5tUC+
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAHbxcxpdZHrrew/KveN+Psm5Tt4mSTdWRxYKdKOzks3w="
