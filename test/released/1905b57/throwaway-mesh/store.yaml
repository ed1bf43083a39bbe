# Configuration of store in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of store.
# The certificates expire on 2029-04-04. "muster renew" extends them. To replace them, and this file:
#   muster invite store

nodeId: "store"
mesh: "acme"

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
    - "127.0.0.1:29214"
    - "127.0.0.1:31532"
    - "127.0.0.1:20992"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6DCCAY6gAwIBAgIQZwGKo7OM0hAgPdIDPSyd8jAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNi0xMi0zMSAzMzU0
      MmUwHhcNMjYxMjMxMTEyMDI3WhcNMjkwNDA0MTIyMDI3WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE+Bh7P5BTL+I5aoi6J/prhCXX
      A6hntANdVw60sh3AcMFv7eyxhGknDDXCkdfUCygooPFnT/fD63R4D4l6B/qy96OB
      pTCBojAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwIwYDVR0RBBwwGoYYc3BpZmZlOi8vYWNtZS9ub2Rl
      L3N0b3JlMB0GA1UdDgQWBBQn8nsXYiPl0ejW1L/RVuxyYe/UoDAfBgNVHSMEGDAW
      gBRPv7pePukasl9XcQpLylZfBjvehDAKBggqhkjOPQQDAgNIADBFAiEAqbRvu/yG
      apouKIisIgr/HByFep7cUD0fwOAMCsWuDuQCICW4U7hQN5Ck/zyiJvcuJ4j4EMVT
      wlt3Epuq+KCzRCIJ
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgcagipoqjAat8kIiR
      F4IPOq6BSWhhRjlGd1JqLkewJwChRANCAAT4GHs/kFMv4jlqiLon+muEJdcDqGe0
      A11XDrSyHcBwwW/t7LGEaScMNcKR19QLKCig8WdP98PrdHgPiXoH+rL3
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
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB+TCCAZ+gAwIBAgIQIDLDX8q60CQW+tN+et/yHTAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNi0xMi0zMSAzMzU0
      MmUwHhcNMjYxMjMxMTEyMDI3WhcNMjkwNDA0MTIyMDI3WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEvscy9P0ingm6y1GAPA44f6Jo
      fDCGU5nm+pzBIIbi0XY0txyWBx43wivFVzNbCA3eKOW4eV4zBQK9yA0HAN43TaOB
      tjCBszAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwNAYDVR0RBC0wK4YYc3BpZmZlOi8vYWNtZS9hdXRo
      L3N0b3Jlgglsb2NhbGhvc3SHBH8AAAEwHQYDVR0OBBYEFAZjW0UX4oYDZNkToss1
      5jt/YWOHMB8GA1UdIwQYMBaAFE+/ul4+6RqyX1dxCkvKVl8GO96EMAoGCCqGSM49
      BAMCA0gAMEUCIQCukQqWC8KaU6iYfaHTRK4ISHd5Z+PZy57JatB6UljGnAIgWI3G
      uuPqAk6RxuBDEdINjP+qz6hAe99O8oisOYOgxvI=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgtvK4MGWJDzAHyyLz
      T7QTWr2UnGGqz3AeSOmYGa8b8cShRANCAAS+xzL0/SKeCbrLUYA8Djh/omh8MIZT
      meb6nMEghuLRdjS3HJYHHjfCK8VXM1sIDd4o5bh5XjMFAr3IDQcA3jdN
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEA3MIhdDmSW3EtsNDk34VHK/BNsHqpzN/tzC33z0GgFmc="
    - "MCowBQYDK2VwAyEAIcDqx/+a3fxSOeKIUjscXn6+rYtvKj27QoACgNaUi1s="
    - "MCowBQYDK2VwAyEAhGaDLDRYp8OAqZ63/upSpnxEJZR9K9IM1HPyUtOpulg="
