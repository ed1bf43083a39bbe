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
  apiPort: 8443

gossip:
  bind: "0.0.0.0:37565"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:37565"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:37565"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5jCCAYugAwIBAgIQfANzXziAtsJEkeL1xCWTwTAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMSA2Mjhj
      NDQwHhcNMjcwMTAxMDQwNTUzWhcNMjkwNDA1MDUwNTUzWjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE3XgzY9gSDBypi10j43AVBeQZ
      tGuf0g7uMawtA8T+X+8SjW7om5Wyq+sdfpnANpGb5GOPvuQiaAukiR90akitBqOB
      ojCBnzAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwIAYDVR0RBBkwF4YVc3BpZmZlOi8vYWNtZS9ub2Rl
      L2V1MB0GA1UdDgQWBBR3WJ1TSAs+VCrmp+7XzfMLKPs6YjAfBgNVHSMEGDAWgBQA
      /iw1uY6MwTxsZtWtxpO/AAUlEDAKBggqhkjOPQQDAgNJADBGAiEAy2A60SrCnbry
      t0P7y8GaKc55iO39sLmSigJHA6ajTskCIQCItJMHC/Fhxcw/1SmVmKEca9SDyrd6
      G4HO2Rsu//kZrA==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgmhWOm844KjG+dIQ0
      MqAwnRMNXiaJhEBxGfepOh+Ni32hRANCAATdeDNj2BIMHKmLXSPjcBUF5Bm0a5/S
      Du4xrC0DxP5f7xKNbuiblbKr6x1+mcA2kZvkY4++5CJoC6SJH3RqSK0G
      -----END PRIVATE KEY-----
    ca: |
      -----BEGIN CERTIFICATE-----
      MIIBrTCCAVSgAwIBAgIRANBunLwnrioeHk0/H4DGojAwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDEgNjI4
      YzQ0MB4XDTI3MDEwMTA0MDU1MVoXDTM2MTIyOTA1MDU1MVowNTENMAsGA1UEChME
      YWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDEgNjI4YzQ0MFkwEwYH
      KoZIzj0CAQYIKoZIzj0DAQcDQgAEyQOcZLZGEZMr2ACjteFmHvmX+g5apdLcQSrB
      KOOezT4fUY2UYc4kSJPwsMtxBpjgyXf4Pt2vfnOAO3KAACV5xKNFMEMwEgYDVR0T
      AQH/BAgwBgEB/wIBADAOBgNVHQ8BAf8EBAMCAQYwHQYDVR0OBBYEFAD+LDW5jozB
      PGxm1a3Gk78ABSUQMAoGCCqGSM49BAMCA0cAMEQCICe7YCVe8CEJZobS+VDO7lDQ
      1icWojnKBNbVzNdwJh4HAiBAzm0CBT3IqKVMSyCTakCxeQi+9FCsi9kuNPZO8jvd
      zw==
      -----END CERTIFICATE-----

# The auth server, which lets people sign in. "muster up" starts it if it has users, or policy keys and access to Kubernetes.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:8443"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB7DCCAZKgAwIBAgIRAIfRjIdRhutJFZyWQU8CFQUwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDEgNjI4
      YzQ0MB4XDTI3MDEwMTA0MDU1M1oXDTI5MDQwNTA1MDU1M1owDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABL6z7VeIzVx2OWq1aIx868NW
      O9jwKsOG8qJUfpHGdP7vIHyieUlqnO0wdlrRTaPngl6V7zvUcZ7wBfwQVVDAyPyj
      gagwgaUwDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCYGA1UdEQQfMB2GFXNwaWZmZTovL2FjbWUvYXV0
      aC9ldYcEfwAAATAdBgNVHQ4EFgQUp/iK8TXPdoCbfqcksgPoiPVgvw0wHwYDVR0j
      BBgwFoAUAP4sNbmOjME8bGbVrcaTvwAFJRAwCgYIKoZIzj0EAwIDSAAwRQIhANa9
      +FCbzsT4n16pAH9qYDDMQyHHMhMaqSXsAHxbvcI7AiAr302ugXy3zzcP2urlFnQ/
      3w3lI3l0n9Qpw/nwWuM6Tw==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgWhuhcyPEjOfYOFlY
      /KzlirBztKpOVV2x1ogww0JXFxmhRANCAAS+s+1XiM1cdjlqtWiMfOvDVjvY8CrD
      hvKiVH6RxnT+7yB8onlJapztMHZa0U2j54Jele871HGe8AX8EFVQwMj8
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAIYvqfsj/fxoEF6gKN42l7yRrynVtFRtEL+ZjETLjQwg="
