# Configuration of us in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of us.
# The certificates expire on 2029-04-13. "muster renew" extends them. To replace them, and this file:
#   muster invite us

nodeId: "us"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's sign-in server is reached.
  apiPort: 25992

gossip:
  bind: "0.0.0.0:21358"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:21358"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:21354"
    - "127.0.0.1:21358"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5jCCAYygAwIBAgIRANw5eyLtNXmm4cHh+LKzD34wCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDkgMThj
      MzRhMB4XDTI3MDEwOTE2MzU1OFoXDTI5MDQxMzE3MzU1OFowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABL1N06J7+WLvk6V++/z0Mcyf
      M7kSPygBPscc5/EopkrdrQnrRs7dm8NMo6FpCwmNfHnd8unj/tA4pMhmyiPFMLaj
      gaIwgZ8wDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCAGA1UdEQQZMBeGFXNwaWZmZTovL2FjbWUvbm9k
      ZS91czAdBgNVHQ4EFgQU5hGRet1Ad250TJZ8wHZC1K7P6GQwHwYDVR0jBBgwFoAU
      4irMGPmOBt4A6E7YVNDnjaT9cu0wCgYIKoZIzj0EAwIDSAAwRQIgNRKyz0DPBzlA
      sa7iyF+RevipJ/YqDQVV/DPjTR1+cdcCIQCJOUOBn9S4EJI7RIKv9rOwyV2SUxR7
      0NQfjkoDzA+2uQ==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgm9qyYR/JMGsHuAyj
      DFyDoAfIUeqVUcXS4P8ETeiEtzahRANCAAS9TdOie/li75Olfvv89DHMnzO5Ej8o
      AT7HHOfxKKZK3a0J60bO3ZvDTKOhaQsJjXx53fLp4/7QOKTIZsojxTC2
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
  bind: "0.0.0.0:25992"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB7DCCAZGgAwIBAgIQJJi99xrX3XI0aYmsoKKgOTAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOSAxOGMz
      NGEwHhcNMjcwMTA5MTYzNTU4WhcNMjkwNDEzMTczNTU4WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEdTRe7My08DIxvZcbX4sQHwvY
      uo7txIi55rZHIOLq64mltVeyeGzzapyRriS4Sonl3Zky0y9jdi0Ae7S+hCOHGaOB
      qDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRo
      L3VzhwR/AAABMB0GA1UdDgQWBBRwAKGFs78ld2RK1H99vc33opa/FzAfBgNVHSME
      GDAWgBTiKswY+Y4G3gDoTthU0OeNpP1y7TAKBggqhkjOPQQDAgNJADBGAiEAtOwc
      70aJr0oQN5725R7m2dfL/0eAS+IuzcTvDdWTwzQCIQCEwHOa0KNab8qo3lXCr1vG
      taInI9+VFWW7NKM1eUVbPQ==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgvgxEPq4sXBmThnAQ
      UMeCi5uc4m+v0AhKh8mIF3e4Ga6hRANCAAR1NF7szLTwMjG9lxtfixAfC9i6ju3E
      iLnmtkcg4urriaW1V7J4bPNqnJGuJLhKieXdmTLTL2N2LQB7tL6EI4cZ
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAMXuAZm2x+d6yKv70jZVG3WiP/5umxRfUS7gOHSGt0+k="
    - "MCowBQYDK2VwAyEA+cxdwSyUnUR6cKwg6t6HPo9thzuL7GDW0KHCUOU2gh0="
    - "MCowBQYDK2VwAyEAzo1XUeEnGt5RZs74NYE8I/yjXkKQRNch0oIgmcxfco4="
