# Configuration of eu in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of eu.
# The certificates expire on 2029-04-12. "muster renew" extends them. To replace them, and this file:
#   muster invite eu

nodeId: "eu"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's sign-in server is reached.
  apiPort: 8443

gossip:
  bind: "0.0.0.0:34435"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:34435"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:34435"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5jCCAYugAwIBAgIQDmrwILP8vHg9Lw9uKXD/8zAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOCAwYTRm
      MDEwHhcNMjcwMTA4MTcyNTE3WhcNMjkwNDEyMTgyNTE3WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEPyDPtQwLcOAhP4FBpTTgIk88
      hI6jPiE3iR+wDvKRmOXVF758Qb5ncZjKiwU2bWTG5mvC9qFMFE1YBzLiY1TgS6OB
      ojCBnzAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwIAYDVR0RBBkwF4YVc3BpZmZlOi8vYWNtZS9ub2Rl
      L2V1MB0GA1UdDgQWBBSDPOBPut6YiZgWk7AhjFH9ODUmHzAfBgNVHSMEGDAWgBRK
      sFikuVLAHCMug6XlwUY1dotB5DAKBggqhkjOPQQDAgNJADBGAiEA6FgjISkYGZTS
      NL/PqTubinGbNrB4KTxwIc6oYUqN7xYCIQDaCNWASyFLyK3+ZJRlq34wRqs2BlC+
      P9W1lRH2TmMWMA==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg8kSwv7MMTq+feT45
      mpQR90d6QXSP91KWdDBO2iWTd3mhRANCAAQ/IM+1DAtw4CE/gUGlNOAiTzyEjqM+
      ITeJH7AO8pGY5dUXvnxBvmdxmMqLBTZtZMbma8L2oUwUTVgHMuJjVOBL
      -----END PRIVATE KEY-----
    ca: |
      -----BEGIN CERTIFICATE-----
      MIIBrTCCAVOgAwIBAgIQD9xa4HVzAd5uyasC2sqiuTAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOCAwYTRm
      MDEwHhcNMjcwMTA4MTcyNTE3WhcNMzcwMTA1MTgyNTE3WjA1MQ0wCwYDVQQKEwRh
      Y21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOCAwYTRmMDEwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAATiWCxf53cmHYDs0T/p5vdS4m2vm9ATnyEW5Dao
      +Vb+mUBPWUNc+MVOAGlrIwKXfduNwFu69mDIFw06Bb4VOojFo0UwQzASBgNVHRMB
      Af8ECDAGAQH/AgEAMA4GA1UdDwEB/wQEAwIBBjAdBgNVHQ4EFgQUSrBYpLlSwBwj
      LoOl5cFGNXaLQeQwCgYIKoZIzj0EAwIDSAAwRQIhAPd2gDM2UMLA99+2Zj5OcG+V
      cESbhTsh5QVdUSzhzz2aAiAGHWeKWMHKoQUi2rjs2zYIH/GYMEtCei0M8nfgRoqP
      nw==
      -----END CERTIFICATE-----

# The sign-in server, which lets people sign in. "muster up" starts it if it has users, or policy keys and MUSTER_AUTH_KUBECONFIG.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:8443"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6zCCAZGgAwIBAgIQS99hX6ixUOHVn550NBAGQDAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wOCAwYTRm
      MDEwHhcNMjcwMTA4MTcyNTE3WhcNMjkwNDEyMTgyNTE3WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEhTnIjUDzyrIuc++c2Tn/23mZ
      bTgqZZT7DVSSgH9gqZoOA+0e7coU3wJ4hfAsvp3nN/ANjE8IESTbJNuHBZOdKKOB
      qDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRo
      L2V1hwR/AAABMB0GA1UdDgQWBBR7TyYagyCe/jcKjcRfNMC6zhW86TAfBgNVHSME
      GDAWgBRKsFikuVLAHCMug6XlwUY1dotB5DAKBggqhkjOPQQDAgNIADBFAiEA6ier
      Q8UeVqiWgrUhiDS/nCajrOPo18LEYXtIwyDggi8CIGXive64eI2I85EhYKtUt6cJ
      N/T6x6QyptdFen1Oe2Vr
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgXkMuS9vpuLXkdqPf
      /EDPnhv1s9dM/e3jf8OU8iT6JpehRANCAASFOciNQPPKsi5z75zZOf/beZltOCpl
      lPsNVJKAf2Cpmg4D7R7tyhTfAniF8Cy+nec38A2MTwgRJNsk24cFk50o
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAhfiBx6dxGJGb5FHAFBiTLYu/gqqMVRDtLe1hROVyadg="
