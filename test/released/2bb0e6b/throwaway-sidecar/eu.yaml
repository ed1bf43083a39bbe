# Configuration of eu in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of eu.
# The certificates expire on 2029-04-14. "muster renew" extends them. To replace them, and this file:
#   muster invite eu

nodeId: "eu"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's sign-in server is reached.
  apiPort: 8443

gossip:
  bind: "0.0.0.0:43415"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:43415"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:43415"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5TCCAYugAwIBAgIQSSZDYkFgtl2w/QOMajCiozAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0xMCAyMjBh
      NWMwHhcNMjcwMTEwMDY0NTEwWhcNMjkwNDE0MDc0NTEwWjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAElXZq2xAOrEWaNfpiDEuiqy6p
      UYVQIojXVJAGQsY+XRaGICiGhOdRr/Wxuw41c8xhpDwA/bTwh6kQfFjjyEcNlqOB
      ojCBnzAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwIAYDVR0RBBkwF4YVc3BpZmZlOi8vYWNtZS9ub2Rl
      L2V1MB0GA1UdDgQWBBQ3kLjGwzORywV2wVZMb/DGNdJg9DAfBgNVHSMEGDAWgBQm
      G4gSiTYoi/CBUzxDXPXgie94djAKBggqhkjOPQQDAgNIADBFAiAsjVQh7ksajjzk
      hbC90zcsLk+Z2pOUKVF9bqbfjq5GrwIhAPOVFr+0f9up1vKJIgNBa2fIyeRAJlK3
      TIQDG0lJsL8F
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg1/v6yuSuVyy/Z/3u
      y6tL2a5EpzxGSPNdLu15L5UjAkWhRANCAASVdmrbEA6sRZo1+mIMS6KrLqlRhVAi
      iNdUkAZCxj5dFoYgKIaE51Gv9bG7DjVzzGGkPAD9tPCHqRB8WOPIRw2W
      -----END PRIVATE KEY-----
    ca: |
      -----BEGIN CERTIFICATE-----
      MIIBrzCCAVSgAwIBAgIRAJR/uoFyJv1dUX9/WgF1WdEwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMTAgMjIw
      YTVjMB4XDTI3MDExMDA2NDUwOFoXDTM3MDEwNzA3NDUwOFowNTENMAsGA1UEChME
      YWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMTAgMjIwYTVjMFkwEwYH
      KoZIzj0CAQYIKoZIzj0DAQcDQgAE97ONiFWVENwK/hLeC+tJb8tZqepMqod6h5w0
      JxrFf9fkAioYxqraBC1e5wwc5ksO2pqnw+EimbKEoHps+k91uaNFMEMwEgYDVR0T
      AQH/BAgwBgEB/wIBADAOBgNVHQ8BAf8EBAMCAQYwHQYDVR0OBBYEFCYbiBKJNiiL
      8IFTPENc9eCJ73h2MAoGCCqGSM49BAMCA0kAMEYCIQDGK2XpoHbg/LP5BP1FufTl
      1wQuEm1NHsV+gjEWGsgOjAIhAIV8IlmHiVze9UZSL9/C1zmVsamrgUxvJlGLM2GL
      cvDB
      -----END CERTIFICATE-----

# The sign-in server, which lets people sign in. "muster up" starts it if it has users, or policy keys and MUSTER_AUTH_KUBECONFIG.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:8443"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6jCCAZGgAwIBAgIQEN3Lqa154xffN2DQ+togEzAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0xMCAyMjBh
      NWMwHhcNMjcwMTEwMDY0NTEwWhcNMjkwNDE0MDc0NTEwWjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEQV4+BM1QjqaUn8HiqTX9qI6L
      wgLG2ghvF0eG5VaYj5rhCSzJ8bqDLMYAWYNXjJ+Od5KmElJPMPJIBmpv2tI4aqOB
      qDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRo
      L2V1hwR/AAABMB0GA1UdDgQWBBS25HvPMQcH9R2uyWSZck7M0fDhEDAfBgNVHSME
      GDAWgBQmG4gSiTYoi/CBUzxDXPXgie94djAKBggqhkjOPQQDAgNHADBEAiBKKXJf
      hmo2TinG+ffExoRh13cyM9kewIg1FWazi8STLwIgb77vCDS5sFxTWGEypWezESyk
      9U5oow2XK13OmQxSdSE=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgWtNRwUGLwfF/Qu6t
      wJcgLtzfVS6OZYQlrXttUsVruOKhRANCAARBXj4EzVCOppSfweKpNf2ojovCAsba
      CG8XR4blVpiPmuEJLMnxuoMsxgBZg1eMn453kqYSUk8w8kgGam/a0jhq
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAw5erpjZjqjxiOBMT+eb2VhC8PfBVGCS4zHS8Lz2ozkQ="
