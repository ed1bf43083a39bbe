# Configuration of eu in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of eu.
# The certificates expire on 2029-04-07. "muster renew" extends them. To replace them, and this file:
#   muster invite eu

nodeId: "eu"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's sign-in server is reached.
  apiPort: 24817

gossip:
  bind: "0.0.0.0:31146"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:31146"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:31146"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5jCCAYygAwIBAgIRALnSXxWuKxaCWk9Qszg+XGYwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDMgMmQ4
      OWMxMB4XDTI3MDEwMzAyMzMyOFoXDTI5MDQwNzAzMzMyOFowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABIXQ7Z6Uul6hKKxZVlojEqPv
      /gGajgRODM73vIuZ5Vk/QoFahKJyvFdK8eKiv2MukKkj7KIzNMKgnTukrIQ/s32j
      gaIwgZ8wDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCAGA1UdEQQZMBeGFXNwaWZmZTovL2FjbWUvbm9k
      ZS9ldTAdBgNVHQ4EFgQU/f1h3oBLkAtr6q9Z6Lmfh+jYE6QwHwYDVR0jBBgwFoAU
      i2KERYhhGR5BYMacgD/EU7hi3I4wCgYIKoZIzj0EAwIDSAAwRQIhAN8vXypn1mNl
      QOhHXY3S/jla/xdW20YR6Av+iP8zG4lOAiALjDMff1rHdOJRu6uo0GxJWGuDZYE+
      0WDDHq0Z3EnmPg==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgTmIp8JtKhjuBZ73E
      9iZuQAANmCphYE9HDxbLwz4WH3uhRANCAASF0O2elLpeoSisWVZaIxKj7/4Bmo4E
      TgzO97yLmeVZP0KBWoSicrxXSvHior9jLpCpI+yiMzTCoJ07pKyEP7N9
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
  bind: "0.0.0.0:24817"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6zCCAZGgAwIBAgIQRRt3gJrjH+SkV5mWWWs7xDAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMyAyZDg5
      YzEwHhcNMjcwMTAzMDIzMzI4WhcNMjkwNDA3MDMzMzI4WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAErAbUJhYZvldZS4VebtVdLcrC
      fiERSpKucaVaS1pnuw0mkYuYyq7U7l25zhgtoEAdasYJjATgLnRB4poOJbXXkqOB
      qDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRo
      L2V1hwR/AAABMB0GA1UdDgQWBBR2MIdnCAljICq6TtqS2xPuZBlMhTAfBgNVHSME
      GDAWgBSLYoRFiGEZHkFgxpyAP8RTuGLcjjAKBggqhkjOPQQDAgNIADBFAiBTUJul
      P37Yc2OWm9j/rT2WLfbem+r5L0ABKAPsLrb6XgIhALxc75935o6FV/BAoSAXT6z4
      ymyWrJYHg2cnDeX5HldM
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgY4xfaKvLo4yDQVhn
      GHnsYf/pnYLQtZ4sLTBY52ql+MihRANCAASsBtQmFhm+V1lLhV5u1V0tysJ+IRFK
      kq5xpVpLWme7DSaRi5jKrtTuXbnOGC2gQB1qxgmMBOAudEHimg4ltdeS
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEA9bYiLTDzOZZldXav7EaCMofB0CxAhqNbHl53cP5HKF4="
    - "MCowBQYDK2VwAyEAbBbdbtDG5c7c072WXVgE8omXQkqiKHDX/cuQkLmzskE="
    - "MCowBQYDK2VwAyEA3xyS2luNDGkOd95sa2K+8gSSeWM4naO/U9d9hjPCWcI="
