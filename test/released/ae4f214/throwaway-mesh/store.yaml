# Configuration of store in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of store.
# The certificates expire on 2029-03-30. To replace them, and this file:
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
  # The reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:28692"
    - "127.0.0.1:29631"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6DCCAY6gAwIBAgIQKq/KNN+Tau7oZqZz27M9azAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNi0xMi0yNiBjM2Ix
      ZDIwHhcNMjYxMjI2MTYzNjE0WhcNMjkwMzMwMTczNjE0WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEhlMouk0mPMBOmRefbG8eto3c
      vMAsTDbqy+svB+LgmJUZZlyPft8R4S5JNAcH9Td0ReWoAFjCvZlY4kwUN3jhHKOB
      pTCBojAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwIwYDVR0RBBwwGoYYc3BpZmZlOi8vYWNtZS9ub2Rl
      L3N0b3JlMB0GA1UdDgQWBBQ0Cs3T5xYHz2oFGPNHULi4ORQPkjAfBgNVHSMEGDAW
      gBS0ft7v6z8D7gqGWGKHV719//7dNzAKBggqhkjOPQQDAgNIADBFAiAibdB9No7f
      fU1odjaq9B57oIF8AfaE/2wZbIwqYz6pngIhAPoQy1KbWe+L3ncnatwft+r8GNdr
      kZioG+L04uQTHruB
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQguGfx6FrJYue/th04
      mWWdcEss1YWIUcO9J7onuljOazOhRANCAASGUyi6TSY8wE6ZF59sbx62jdy8wCxM
      NurL6y8H4uCYlRlmXI9+3xHhLkk0Bwf1N3RF5agAWMK9mVjiTBQ3eOEc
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
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB+jCCAaCgAwIBAgIRAPweB+dl7owM0nX4g1LDCxowCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjYtMTItMjYgYzNi
      MWQyMB4XDTI2MTIyNjE2MzYxNFoXDTI5MDMzMDE3MzYxNFowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABKgMh7Ku0+siHdDil/Ct1EkZ
      RfiPYEpVljXkFjCjXKp0UzDiwoHTIE7W2EjU/RKoVe1VqYdAPChc8ZWXKEji+pij
      gbYwgbMwDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMDQGA1UdEQQtMCuGGHNwaWZmZTovL2FjbWUvYXV0
      aC9zdG9yZYIJbG9jYWxob3N0hwR/AAABMB0GA1UdDgQWBBSUhXZ/NpdmolOLJztp
      Gx8jhvAuTjAfBgNVHSMEGDAWgBS0ft7v6z8D7gqGWGKHV719//7dNzAKBggqhkjO
      PQQDAgNIADBFAiEAzmf8VhYztlvC9RuwHHALMnSRTbWb2/KF2ufzxq/taIwCIEGW
      r/y+pnhdb2jAQlgB7AR8Mm10Qdz77VNF77+OzvbJ
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg6zfpiG/jWleMnroc
      BZ3kNG0sAm9V41ylzWyHNn7lgnGhRANCAASoDIeyrtPrIh3Q4pfwrdRJGUX4j2BK
      VZY15BYwo1yqdFMw4sKB0yBO1thI1P0SqFXtVamHQDwoXPGVlyhI4vqY
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAv8RwVR4h4wfM9jDvGxwfbn822uXyNq5afPVNk69Q5PQ="
