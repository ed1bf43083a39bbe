# Configuration of us in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of us.
# The certificates expire on 2029-04-05. "muster renew" extends them. To replace them, and this file:
#   muster invite us

nodeId: "us"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's auth server is reached.
  apiPort: 29272

gossip:
  bind: "0.0.0.0:22074"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:22074"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:31349"
    - "127.0.0.1:22074"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5TCCAYygAwIBAgIRAMYI37j64UilANaNdpCFJUAwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDEgYWJl
      ODNjMB4XDTI3MDEwMTA0MDEzNloXDTI5MDQwNTA1MDEzNlowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABJ2EHIjXbpbnKe4rE7JkzmOR
      JEl2fdVnNFpRH49xmA0Te5oYxkvZl1XxazIhT5VHE5AS6TDjlVPExf0rs1OPttaj
      gaIwgZ8wDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCAGA1UdEQQZMBeGFXNwaWZmZTovL2FjbWUvbm9k
      ZS91czAdBgNVHQ4EFgQU3XYGhoEktZyqh25rhOcnHEg9MJgwHwYDVR0jBBgwFoAU
      2K+lXq+4HyFruj7k+bKyIt1SJE8wCgYIKoZIzj0EAwIDRwAwRAIgV13agsdgKXs7
      wNnJ/jZ+J73o/cIsnixzvhXD4aBPJdMCIEOst6rexrEuz58pS1pj0SHKwV/LQzHY
      wKHCofyGyuQj
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgl3VToTEoB46kSOP3
      Jso51Z183aZ0qcrDLqm+aTo3eMWhRANCAASdhByI126W5ynuKxOyZM5jkSRJdn3V
      ZzRaUR+PcZgNE3uaGMZL2ZdV8WsyIU+VRxOQEukw45VTxMX9K7NTj7bW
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
  bind: "0.0.0.0:29272"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6zCCAZKgAwIBAgIRAIeLoFt99Wj9k6UR2Vo7pWswCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDEgYWJl
      ODNjMB4XDTI3MDEwMTA0MDEzNloXDTI5MDQwNTA1MDEzNlowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABDVIhWl8EjXGSygJYlLC4vBW
      a1JeRTWkPnjGBbDcLnB5Y4UVagHw9gwjuuBzQf6eUBgVhnofMATTMdr5MPBtv4Cj
      gagwgaUwDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCYGA1UdEQQfMB2GFXNwaWZmZTovL2FjbWUvYXV0
      aC91c4cEfwAAATAdBgNVHQ4EFgQU5/1gVfDINJo9mMyDSUnRfGefn1kwHwYDVR0j
      BBgwFoAU2K+lXq+4HyFruj7k+bKyIt1SJE8wCgYIKoZIzj0EAwIDRwAwRAIgbZN2
      KD9tHRaP8TwyZM3RElKEbVJxAk4eqjQ/MpZAgcYCICSJyIXZeVAwKqI2zNdjiuTi
      CRmot7rpzopoUzGIKRt+
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgwLDWkDN3ksEvSAHY
      oyh0xmmreKFF1wMQL62z2Gr85sWhRANCAAQ1SIVpfBI1xksoCWJSwuLwVmtSXkU1
      pD54xgWw3C5weWOFFWoB8PYMI7rgc0H+nlAYFYZ6HzAE0zHa+TDwbb+A
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAAKRujb8Yv+nUfHXtUvoQf5n6eaxP/iN+GjAuw/2DDWk="
    - "MCowBQYDK2VwAyEAFumwTdQCRQ2qAGnK4HfnrKqL3WzcmkqA0VLBQeIy7NU="
    - "MCowBQYDK2VwAyEASclNbT5KsQOw54k2QAeg8dvs4NvmT8SKVu/eDgTK5fo="
