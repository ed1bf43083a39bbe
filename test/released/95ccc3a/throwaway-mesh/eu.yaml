# Configuration of eu in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of eu.
# The certificates expire on 2029-04-13. "muster renew" extends them. To replace them, and this file:
#   muster invite eu

nodeId: "eu"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's sign-in server is reached.
  apiPort: 31385

gossip:
  bind: "0.0.0.0:21354"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:21354"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:21354"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5TCCAYygAwIBAgIRAKpxm9FinCTyRxpobcQmRfAwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDkgMThj
      MzRhMB4XDTI3MDEwOTE2MzU1NVoXDTI5MDQxMzE3MzU1NVowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABEEEgNrODeJUTOcgAHQhUIXo
      bUueEf7TPgomYrc8i0IwsLjHuJigEpKZd7QwbcYZoog8YU9vs8DL3QGpRc1J0Buj
      gaIwgZ8wDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCAGA1UdEQQZMBeGFXNwaWZmZTovL2FjbWUvbm9k
      ZS9ldTAdBgNVHQ4EFgQU8GpBSwFmL8dRQkbv95jZvOrpg1kwHwYDVR0jBBgwFoAU
      4irMGPmOBt4A6E7YVNDnjaT9cu0wCgYIKoZIzj0EAwIDRwAwRAIgDZzOKQWI/zsh
      XJjI2wz6imbpTTfvDq4PIl2N430pkpwCIB14Hd4uPwi3YA/lkAJBMRfTPYhOamBD
      wSfQDW0HK9Om
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQglLfHGQtrYaIK3lia
      K9kpjh3t3NVPNekx5dL5RJXZxbahRANCAARBBIDazg3iVEznIAB0IVCF6G1LnhH+
      0z4KJmK3PItCMLC4x7iYoBKSmXe0MG3GGaKIPGFPb7PAy90BqUXNSdAb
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
  bind: "0.0.0.0:31385"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6zCCAZGgAwIBAgIQQjbdALLHYFkro8aTqzsanzAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOSAxOGMz
      NGEwHhcNMjcwMTA5MTYzNTU1WhcNMjkwNDEzMTczNTU1WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEKgvsJpt48ix8krc/WpxooOJO
      HeyPjqEAB4wSYrXfTKStkLjQdYgrfKLvJQ8gEIbgO2HEAXNE2RQ9zphe9hd1f6OB
      qDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRo
      L2V1hwR/AAABMB0GA1UdDgQWBBRNq+6x4b9jL0/KagGqGLFEv+sjyDAfBgNVHSME
      GDAWgBTiKswY+Y4G3gDoTthU0OeNpP1y7TAKBggqhkjOPQQDAgNIADBFAiAQklv9
      5cI8zrW+7pq6fTcNSMPeVYrlIYwxNPxBjfd1kAIhAK1S+xCQTmIuCWDABXdbAkah
      cOBHx3NrYB88qSYdjTSD
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg2P0CAAHvlD8gYt1P
      voaDHBYmXlONaV7F8pAzWf4URwmhRANCAAQqC+wmm3jyLHyStz9anGig4k4d7I+O
      oQAHjBJitd9MpK2QuNB1iCt8ou8lDyAQhuA7YcQBc0TZFD3OmF72F3V/
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAMXuAZm2x+d6yKv70jZVG3WiP/5umxRfUS7gOHSGt0+k="
    - "MCowBQYDK2VwAyEA+cxdwSyUnUR6cKwg6t6HPo9thzuL7GDW0KHCUOU2gh0="
    - "MCowBQYDK2VwAyEAzo1XUeEnGt5RZs74NYE8I/yjXkKQRNch0oIgmcxfco4="
