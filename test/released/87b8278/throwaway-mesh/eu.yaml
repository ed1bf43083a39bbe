# Configuration of eu in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of eu.
# The certificates expire on 2029-04-05. "muster renew" extends them. To replace them, and this file:
#   muster invite eu

nodeId: "eu"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's auth server is reached.
  apiPort: 27095

gossip:
  bind: "0.0.0.0:31349"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:31349"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:31349"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5jCCAYygAwIBAgIRALhEF+5gjuHO5OJ5I4HGdJ0wCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDEgYWJl
      ODNjMB4XDTI3MDEwMTA0MDEzMFoXDTI5MDQwNTA1MDEzMFowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABDGn/AugJ472jitIjbNPttV5
      9LeLGZJ22S/FVGTDN+hKJZkcp+okdbBiVbgbsAn77QlGNyZvdKLZjcf328T4wWWj
      gaIwgZ8wDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCAGA1UdEQQZMBeGFXNwaWZmZTovL2FjbWUvbm9k
      ZS9ldTAdBgNVHQ4EFgQU+BNxhY05PP7rrIyNhYARVGlNkSowHwYDVR0jBBgwFoAU
      2K+lXq+4HyFruj7k+bKyIt1SJE8wCgYIKoZIzj0EAwIDSAAwRQIhAIjA8Mw5CCBj
      8qCM0BdwGUwDu5qTGGZffGim5XEz2przAiBijEIs+UKPxNT9BICLk3HeuUp/w6H6
      +O4a2py18Gef4A==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg4RF7uWrVMjHGs+6N
      /etY1fWo8pgK4dRdXujAEYk2ivOhRANCAAQxp/wLoCeO9o4rSI2zT7bVefS3ixmS
      dtkvxVRkwzfoSiWZHKfqJHWwYlW4G7AJ++0JRjcmb3Si2Y3H99vE+MFl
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
  bind: "0.0.0.0:27095"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6zCCAZKgAwIBAgIRALBCYkLrapf/4OJr5cuNO64wCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDEgYWJl
      ODNjMB4XDTI3MDEwMTA0MDEzMFoXDTI5MDQwNTA1MDEzMFowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABEEM3gmjxAdV0uxGlebwrrHx
      JBxVi3N2tlmE32QMdhpQcn7+4rtWVQc1+845kS1poIDZAt9/PPHyGBdSdQlqf1mj
      gagwgaUwDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCYGA1UdEQQfMB2GFXNwaWZmZTovL2FjbWUvYXV0
      aC9ldYcEfwAAATAdBgNVHQ4EFgQUaV3I57UEQXHqjY4hMl88ZZVo2/UwHwYDVR0j
      BBgwFoAU2K+lXq+4HyFruj7k+bKyIt1SJE8wCgYIKoZIzj0EAwIDRwAwRAIgM56X
      cF0fwQqUgEZw+nk3pBh24dr4OBgHAXYN7j2ArpMCIAd6p5ca55aCX80il7OmRjKL
      V2vQs09x5ap5MM2yHxRG
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgvS2fWmPgX7HRd4hh
      AmkYxEhSXhoNDGgzUVb8AKjPdhGhRANCAARBDN4Jo8QHVdLsRpXm8K6x8SQcVYtz
      drZZhN9kDHYaUHJ+/uK7VlUHNfvOOZEtaaCA2QLffzzx8hgXUnUJan9Z
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAAKRujb8Yv+nUfHXtUvoQf5n6eaxP/iN+GjAuw/2DDWk="
    - "MCowBQYDK2VwAyEAFumwTdQCRQ2qAGnK4HfnrKqL3WzcmkqA0VLBQeIy7NU="
    - "MCowBQYDK2VwAyEASclNbT5KsQOw54k2QAeg8dvs4NvmT8SKVu/eDgTK5fo="
