# Configuration of us in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of us.
# The certificates expire on 2029-04-07. "muster renew" extends them. To replace them, and this file:
#   muster invite us

nodeId: "us"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's sign-in server is reached.
  apiPort: 21517

gossip:
  bind: "0.0.0.0:23694"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:23694"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:31146"
    - "127.0.0.1:23694"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5jCCAYygAwIBAgIRANB0pSp7KXU14S67PYzsNlowCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDMgMmQ4
      OWMxMB4XDTI3MDEwMzAyMzMyOVoXDTI5MDQwNzAzMzMyOVowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABF7U23XMAwcM+4KkmGPZCnrU
      kdhLKreb2x2WnPiV4N4MG3xlaGbyhhMZKG38oZE7nG2OC7xNEGYEyCJufHIzIoyj
      gaIwgZ8wDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCAGA1UdEQQZMBeGFXNwaWZmZTovL2FjbWUvbm9k
      ZS91czAdBgNVHQ4EFgQU2mOi4PCTye3Q7hXPNcfQmvASFs0wHwYDVR0jBBgwFoAU
      i2KERYhhGR5BYMacgD/EU7hi3I4wCgYIKoZIzj0EAwIDSAAwRQIhANg0+RlRRkMc
      55e4UR+l/w+vYIk4RZ+h/6GvLHbcC6d+AiAmjW85R51wXzLt6zgUaf91Lfxr1WC5
      HdYzmgkaj8lYzQ==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgaVWWHOr+EIDpJBr/
      d5gqm8zQVTBgy0aVNDBhdICwrBmhRANCAARe1Nt1zAMHDPuCpJhj2Qp61JHYSyq3
      m9sdlpz4leDeDBt8ZWhm8oYTGSht/KGRO5xtjgu8TRBmBMgibnxyMyKM
      -----END PRIVATE KEY-----
    ca: |
      -----BEGIN CERTIFICATE-----
      MIIBrjCCAVSgAwIBAgIRAJ7K6glSHgjvidIZPXI+Sg8wCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDMgMmQ4
      OWMxMB4XDTI3MDEwMzAyMzMyMloXDTM2MTIzMTAzMzMyMlowNTENMAsGA1UEChME
      YWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDMgMmQ4OWMxMFkwEwYH
      KoZIzj0CAQYIKoZIzj0DAQcDQgAEaazQcjYscwrGi2abYFFHTBNgdTO6POMyidWf
      7A2FgNS7iG3iCcBQGfIHa7Py7KzNqFsUYPt3pbW+MEv/UUUfFKNFMEMwEgYDVR0T
      AQH/BAgwBgEB/wIBADAOBgNVHQ8BAf8EBAMCAQYwHQYDVR0OBBYEFItihEWIYRke
      QWDGnIA/xFO4YtyOMAoGCCqGSM49BAMCA0gAMEUCID+CuhTgNIdU3cPuEgmOsYN8
      vIuH/Df3lxBkohDfPoqxAiEA8DzDGp6TvUVftBW1lgDbvTXA/RSdwz4WVleMX6is
      g4A=
      -----END CERTIFICATE-----

# The sign-in server, which lets people sign in. "muster up" starts it if it has users, or policy keys and access to Kubernetes.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:21517"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB7DCCAZKgAwIBAgIRAJno0XFuHCTPnWbH+GEpcrwwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDMgMmQ4
      OWMxMB4XDTI3MDEwMzAyMzMyOVoXDTI5MDQwNzAzMzMyOVowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABGSZ6sPPTkf2bSfmKjBEeY33
      kR/jhQ3too0PQcBCznulaXF21i/lf+JxHCC6vUb2M99XWopXRCDc/2BFCEJm/SOj
      gagwgaUwDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCYGA1UdEQQfMB2GFXNwaWZmZTovL2FjbWUvYXV0
      aC91c4cEfwAAATAdBgNVHQ4EFgQU0xogpIBKSlrJakZEZJK8kIqzKaswHwYDVR0j
      BBgwFoAUi2KERYhhGR5BYMacgD/EU7hi3I4wCgYIKoZIzj0EAwIDSAAwRQIgDER3
      YAkg2PDlj6xFS5IxZevtYSbsqaTz6SqLj/FJcs8CIQCQve/u1+3vbKMICCMJHej3
      UZNu4C4lfi7bl+asgrNvOQ==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgrL1JJIjvBSXUtCyc
      fDTe+wgLhy4CV/p/E5OuHgVTzGKhRANCAARkmerDz05H9m0n5iowRHmN95Ef44UN
      7aKND0HAQs57pWlxdtYv5X/icRwgur1G9jPfV1qKV0Qg3P9gRQhCZv0j
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEA9bYiLTDzOZZldXav7EaCMofB0CxAhqNbHl53cP5HKF4="
    - "MCowBQYDK2VwAyEAbBbdbtDG5c7c072WXVgE8omXQkqiKHDX/cuQkLmzskE="
    - "MCowBQYDK2VwAyEA3xyS2luNDGkOd95sa2K+8gSSeWM4naO/U9d9hjPCWcI="
