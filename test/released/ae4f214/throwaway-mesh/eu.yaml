# Configuration of eu in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of eu.
# The certificates expire on 2029-03-30. To replace them, and this file:
#   muster invite eu

nodeId: "eu"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's auth server is reached.
  apiPort: 23466

gossip:
  bind: "0.0.0.0:28692"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:28692"
  # The reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:28692"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5DCCAYugAwIBAgIQBZ1gszo0sUEw2rccSHBTLjAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNi0xMi0yNiBjM2Ix
      ZDIwHhcNMjYxMjI2MTYzNTU5WhcNMjkwMzMwMTczNTU5WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE7MJX6wzkgvVsWzPxY/sJGT6G
      IxgJP9SaduSEO5SMyvWqmBWBuy6o2ttVD/U4R6tps0iiVgBa9X1HF3w2KveKGKOB
      ojCBnzAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwIAYDVR0RBBkwF4YVc3BpZmZlOi8vYWNtZS9ub2Rl
      L2V1MB0GA1UdDgQWBBTF182DizzggsX30umisJYAs/X4nzAfBgNVHSMEGDAWgBS0
      ft7v6z8D7gqGWGKHV719//7dNzAKBggqhkjOPQQDAgNHADBEAiBXkNtKT8Okr7JB
      aZ3NR9CUZVLwxzzyiCc5Ua7a/UQbrQIgF2TQkMENROJTIVUuZkKHMgO4Cb89i29k
      a5t1qz81Rwc=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg3oO/j6CtHqQlmVCx
      a4I1g/jyL7rTml9M08HVP9IbLH2hRANCAATswlfrDOSC9WxbM/Fj+wkZPoYjGAk/
      1Jp25IQ7lIzK9aqYFYG7Lqja21UP9ThHq2mzSKJWAFr1fUcXfDYq94oY
      -----END PRIVATE KEY-----
    ca: |
      -----BEGIN CERTIFICATE-----
      MIIBrTCCAVOgAwIBAgIQC/aQEPIfTT8XcgIdxXISAzAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNi0xMi0yNiBjM2Ix
      ZDIwHhcNMjYxMjI2MTYzNTU5WhcNMzYxMjIzMTczNTU5WjA1MQ0wCwYDVQQKEwRh
      Y21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNi0xMi0yNiBjM2IxZDIwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAARBUb5L5MdxnjbD0Azofg9zFNUyG273eJYiVI8C
      XN4L+BgoaK0+7RKVW09+HbQh6SB47pDDtaZLzpT57/sDwSSwo0UwQzASBgNVHRMB
      Af8ECDAGAQH/AgEAMA4GA1UdDwEB/wQEAwIBBjAdBgNVHQ4EFgQUtH7e7+s/A+4K
      hlhih1e9ff/+3TcwCgYIKoZIzj0EAwIDSAAwRQIgUUA06733rKU9mXtKpXKHGfi/
      PwV7iey6T7SzlEhLgvkCIQDBv6gb5PD2ACNUBd+UMyPU7Tk6wgVXFj7nW/J/uw2U
      ww==
      -----END CERTIFICATE-----

# The auth server, which lets people sign in. "muster up" starts it if it has users, or policy keys and access to Kubernetes.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:23466"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB7DCCAZKgAwIBAgIRAO+KMuG+wiGvp1rOdfUMVR4wCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjYtMTItMjYgYzNi
      MWQyMB4XDTI2MTIyNjE2MzU1OVoXDTI5MDMzMDE3MzU1OVowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABF6GaYnYHn2fgDrqaZp0Moq7
      1Nzu+suTbT8nclB7wkvSjaHTQiaBVwoFcslR4vrQMftCqDU9/LOH8qXYgd2wBLKj
      gagwgaUwDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCYGA1UdEQQfMB2GFXNwaWZmZTovL2FjbWUvYXV0
      aC9ldYcEfwAAATAdBgNVHQ4EFgQU5KDLRjWLw1x0ooJ5uN798FMo6w8wHwYDVR0j
      BBgwFoAUtH7e7+s/A+4Khlhih1e9ff/+3TcwCgYIKoZIzj0EAwIDSAAwRQIgN2Qd
      QWEnnFZ8N1FBgptW4+ABTCSDkcoYXRIY3x78h6cCIQD/nOwJFJkvDrrwzXulZ/rM
      lLpSD+aWwiAxnvv4wgWLSA==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg961I38hpO8rDYzpi
      uqMzQZP+U1AZuQdPom2tXHd22pShRANCAARehmmJ2B59n4A66mmadDKKu9Tc7vrL
      k20/J3JQe8JL0o2h00ImgVcKBXLJUeL60DH7Qqg1Pfyzh/Kl2IHdsASy
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAv8RwVR4h4wfM9jDvGxwfbn822uXyNq5afPVNk69Q5PQ="
