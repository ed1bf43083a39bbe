# Configuration of store in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of store.
# The certificates expire on 2029-04-07. "muster renew" extends them. To replace them, and this file:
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
    - "127.0.0.1:31146"
    - "127.0.0.1:28725"
    - "127.0.0.1:25582"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5zCCAY6gAwIBAgIQJTZ+NU7BrqBvLnEXWotkpTAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMyAyZDg5
      YzEwHhcNMjcwMTAzMDIzMzUyWhcNMjkwNDA3MDMzMzUyWjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEyisSahiFlIkb6voRSsxtBsc8
      Y1BY3hERStSE2RUZ0j59WvbJABFCtGS2M4ELX3YJvH9sYKlVahR0HLXpzL1zcqOB
      pTCBojAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwIwYDVR0RBBwwGoYYc3BpZmZlOi8vYWNtZS9ub2Rl
      L3N0b3JlMB0GA1UdDgQWBBQtafdAdlYwMxbTq5ojEQ08dGcZMDAfBgNVHSMEGDAW
      gBSLYoRFiGEZHkFgxpyAP8RTuGLcjjAKBggqhkjOPQQDAgNHADBEAiA+IiLk4aX8
      dU2Zyoy9qGU9rhdwsj+vq4kUpVBFHkOoGgIgG/B5I697OjuXsX8PmVHxFBwzPO8Q
      20ed5LdV0SWzg4s=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgCjiuxzsbvsWiEQxp
      5hoM2mPon+nQw5qHoEaZOxASoD+hRANCAATKKxJqGIWUiRvq+hFKzG0GxzxjUFje
      ERFK1ITZFRnSPn1a9skAEUK0ZLYzgQtfdgm8f2xgqVVqFHQctenMvXNy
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
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB+jCCAZ+gAwIBAgIQd2VprEVHiUuLVNlNIm4imDAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMyAyZDg5
      YzEwHhcNMjcwMTAzMDIzMzUyWhcNMjkwNDA3MDMzMzUyWjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEXI92CGU+AugRTpgJZVgF8GgL
      4V30rjUEymSZhz0Tqn1QEFdwctGBWM5G19nvDWlqLaStQirUf4ZY5+U8OsiRqqOB
      tjCBszAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwNAYDVR0RBC0wK4YYc3BpZmZlOi8vYWNtZS9hdXRo
      L3N0b3Jlgglsb2NhbGhvc3SHBH8AAAEwHQYDVR0OBBYEFIbphQL1XdmtjqTa5Udo
      0JD0EqpBMB8GA1UdIwQYMBaAFItihEWIYRkeQWDGnIA/xFO4YtyOMAoGCCqGSM49
      BAMCA0kAMEYCIQCfx0KOCltfYTOG/uYcIOKN/SYn+yNmF/mV84Fte4oe9wIhAItp
      Ya4dr2wZluFLOTlxCr2kjCqZEPj1iS/2fv8M+mJc
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgNTuVAPbyxyd1/lic
      jF4i5ImoVZQhWml919OOfWNtAy+hRANCAARcj3YIZT4C6BFOmAllWAXwaAvhXfSu
      NQTKZJmHPROqfVAQV3By0YFYzkbX2e8NaWotpK1CKtR/hljn5Tw6yJGq
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEA9bYiLTDzOZZldXav7EaCMofB0CxAhqNbHl53cP5HKF4="
    - "MCowBQYDK2VwAyEAbBbdbtDG5c7c072WXVgE8omXQkqiKHDX/cuQkLmzskE="
    - "MCowBQYDK2VwAyEA3xyS2luNDGkOd95sa2K+8gSSeWM4naO/U9d9hjPCWcI="
