# Configuration of store in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of store.
# The certificates expire on 2029-04-05. "muster renew" extends them. To replace them, and this file:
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
    - "127.0.0.1:31349"
    - "127.0.0.1:26590"
    - "127.0.0.1:28433"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5zCCAY6gAwIBAgIQQi3lOLs+wV+DsMvoXSBZGTAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMSBhYmU4
      M2MwHhcNMjcwMTAxMDQwMzA2WhcNMjkwNDA1MDUwMzA2WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEHJSdla+AaSXXpBYdgD+XIOcz
      LwWRo06G8Pgf5qz3VunofrCS+gkVNNI0GxLGzdAzqm2ot7zhFn64eV6ciFFkNaOB
      pTCBojAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwIwYDVR0RBBwwGoYYc3BpZmZlOi8vYWNtZS9ub2Rl
      L3N0b3JlMB0GA1UdDgQWBBSAF89qoQUb5YHuFWEtTE1Tf5OcsjAfBgNVHSMEGDAW
      gBTYr6Ver7gfIWu6PuT5srIi3VIkTzAKBggqhkjOPQQDAgNHADBEAiBnStG/Uxz4
      5vYofrTDf7V/VF43vBzCyGsU4pixsgghkAIgP0Okyfd8QKerD1MXGQddoy7E5iLh
      ZyElxo80owsUwMM=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgY8VMYBLz1SXTS2h1
      NAz/m6BhlJjMPf51pt+k7ntyu9mhRANCAAQclJ2Vr4BpJdekFh2AP5cg5zMvBZGj
      Tobw+B/mrPdW6eh+sJL6CRU00jQbEsbN0DOqbai3vOEWfrh5XpyIUWQ1
      -----END PRIVATE KEY-----
    ca: |
      -----BEGIN CERTIFICATE-----
      MIIBrTCCAVSgAwIBAgIRANLiXx8CZXbgZHsiVxKo8nMwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDEgYWJl
      ODNjMB4XDTI3MDEwMTA0MDExNVoXDTM2MTIyOTA1MDExNVowNTENMAsGA1UEChME
      YWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDEgYWJlODNjMFkwEwYH
      KoZIzj0CAQYIKoZIzj0DAQcDQgAEzaf/mW+7PbbElhJhDehvd58y/pIv8Ab5KQ1x
      5Z14wYpXWK6SDgC9OZA9QygIRk5+LE34d95aVI11SD8VxvB3/KNFMEMwEgYDVR0T
      AQH/BAgwBgEB/wIBADAOBgNVHQ8BAf8EBAMCAQYwHQYDVR0OBBYEFNivpV6vuB8h
      a7o+5PmysiLdUiRPMAoGCCqGSM49BAMCA0cAMEQCIHrbgPNSYt0cM34jQ8OaafMl
      tAW00h5zP/GfGxX0voi3AiANBfX64DqU0tRT8rE7PI8/0ILalsBuMqVjIrTQD9Ck
      /A==
      -----END CERTIFICATE-----

# The auth server, which lets people sign in. "muster up" starts it if it has users, or policy keys and access to Kubernetes.
auth:
  # usersFile: /etc/muster/users.yaml
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB+TCCAZ+gAwIBAgIQct2BHPDW/ZiJ2B5n5pdLFjAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMSBhYmU4
      M2MwHhcNMjcwMTAxMDQwMzA2WhcNMjkwNDA1MDUwMzA2WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEVo2ISvX8/Jw/v/4o9QRfhqDH
      bN/D2U00I468WIMn4kmCzb4PUmgnicr1jx+0ohWplq6XUe+jDIQc5u9y1hbWL6OB
      tjCBszAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwNAYDVR0RBC0wK4YYc3BpZmZlOi8vYWNtZS9hdXRo
      L3N0b3Jlgglsb2NhbGhvc3SHBH8AAAEwHQYDVR0OBBYEFCYZqHQBWPnjBGH1PvmK
      Y5tCA35QMB8GA1UdIwQYMBaAFNivpV6vuB8ha7o+5PmysiLdUiRPMAoGCCqGSM49
      BAMCA0gAMEUCIQDaEGO6Bn9PcmKTgTXVqter4tWSWsv/uZ1ymDRk0TGZRAIgK2wu
      WonDHohhKOrNJFwcyzEGjE0aWMeWrKmPEuhJtZ0=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgNpj2bDADj1G2rxs8
      +F5k2uPFCHrBQl+Ws+ZXGb6U4k6hRANCAARWjYhK9fz8nD+//ij1BF+GoMds38PZ
      TTQjjrxYgyfiSYLNvg9SaCeJyvWPH7SiFamWrpdR76MMhBzm73LWFtYv
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAAKRujb8Yv+nUfHXtUvoQf5n6eaxP/iN+GjAuw/2DDWk="
    - "MCowBQYDK2VwAyEAFumwTdQCRQ2qAGnK4HfnrKqL3WzcmkqA0VLBQeIy7NU="
    - "MCowBQYDK2VwAyEASclNbT5KsQOw54k2QAeg8dvs4NvmT8SKVu/eDgTK5fo="
