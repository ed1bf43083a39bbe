# Configuration of store in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of store.
# The certificates expire on 2029-04-06. "muster renew" extends them. To replace them, and this file:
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
    - "127.0.0.1:25886"
    - "127.0.0.1:20853"
    - "127.0.0.1:24170"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5zCCAY6gAwIBAgIQEkHO+FhqgtTk1OU/g27JZzAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMiA5NzQ1
      YjgwHhcNMjcwMTAyMDYxMjE5WhcNMjkwNDA2MDcxMjE5WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEmhQfI9rr2IJvZVA7fMkwRPJl
      8MheTzrhrCbzScHBnbNagiIrZZxSgGZSesfvTrn6RHbPEfYb0ERdxGGn10SWO6OB
      pTCBojAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwIwYDVR0RBBwwGoYYc3BpZmZlOi8vYWNtZS9ub2Rl
      L3N0b3JlMB0GA1UdDgQWBBSQPY3Qq8E10uHxF83bkf+LtBvGwDAfBgNVHSMEGDAW
      gBRbRwgWffA4DuFOhw6pYulK7mS7tDAKBggqhkjOPQQDAgNHADBEAiAMzjbR/Esw
      F9ouVAbrFoE0XOI4puS/E4RU+zYL15mrXgIgLaautUqTu4KocHyKUZt/HsJgo/uW
      +9cWlBTgllmmz4o=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgIgej5zryj3nUtcD9
      5K1y6Iz69NuN9W/sOWBGPAx0M4KhRANCAASaFB8j2uvYgm9lUDt8yTBE8mXwyF5P
      OuGsJvNJwcGds1qCIitlnFKAZlJ6x+9OufpEds8R9hvQRF3EYafXRJY7
      -----END PRIVATE KEY-----
    ca: |
      -----BEGIN CERTIFICATE-----
      MIIBrjCCAVSgAwIBAgIRAMEfGYYZ7m0SCXLS29xMEOcwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDIgOTc0
      NWI4MB4XDTI3MDEwMjA2MTE1N1oXDTM2MTIzMDA3MTE1N1owNTENMAsGA1UEChME
      YWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDIgOTc0NWI4MFkwEwYH
      KoZIzj0CAQYIKoZIzj0DAQcDQgAEziEFsweIs4x1AR/a8n+CBoEHnCoyAUxCaaRA
      Xs5ShRl/kl+J6KzI0ZrGPPG8VSmy5a8CGxf7zp2jbAXE60a2MaNFMEMwEgYDVR0T
      AQH/BAgwBgEB/wIBADAOBgNVHQ8BAf8EBAMCAQYwHQYDVR0OBBYEFFtHCBZ98DgO
      4U6HDqli6UruZLu0MAoGCCqGSM49BAMCA0gAMEUCIBesXWTpMqPMAHz1NwBWkN9b
      qBswzxK5ULFhnsingb96AiEAtwzypJckXXdlzPFz5jtw9LGXGLqaeUJ61kxiakRZ
      njE=
      -----END CERTIFICATE-----

# The auth server, which lets people sign in. "muster up" starts it if it has users, or policy keys and access to Kubernetes.
auth:
  # usersFile: /etc/muster/users.yaml
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB+TCCAaCgAwIBAgIRAOOoWwl/SwMl44BoZX2ck7AwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDIgOTc0
      NWI4MB4XDTI3MDEwMjA2MTIxOVoXDTI5MDQwNjA3MTIxOVowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABKi78hs13r/ov5QIatM3slDC
      xMOn+QgAbRK4/vgovKUtWUe5W54+GJntGcyoQXK46QUilLnJoJtBqwdfmiT8lYGj
      gbYwgbMwDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMDQGA1UdEQQtMCuGGHNwaWZmZTovL2FjbWUvYXV0
      aC9zdG9yZYIJbG9jYWxob3N0hwR/AAABMB0GA1UdDgQWBBQcoyBqpb/d3w37i/Tb
      XFUjSSY0jjAfBgNVHSMEGDAWgBRbRwgWffA4DuFOhw6pYulK7mS7tDAKBggqhkjO
      PQQDAgNHADBEAiBsQ8Pp2tKDZ1cM6k6yBt3NHBzNk68anUTkWVimfhveqwIgB+6G
      KcVOTp2GWAXmTb/O7PUpIVPfH2d8ySyRMBE/Q1k=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgE0Vtq4ZMIRRc3sgd
      ZEvPetcFaxwBeWgfhDuxPqojPdShRANCAASou/IbNd6/6L+UCGrTN7JQwsTDp/kI
      AG0SuP74KLylLVlHuVuePhiZ7RnMqEFyuOkFIpS5yaCbQasHX5ok/JWB
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEA26FAf3WnMnld/o4nyvA4rb42s2ijnojc7ELmx1EBIpw="
    - "MCowBQYDK2VwAyEAPiJg81NYj0FlP6B9WXjLv6JPNugHzRi7Xm7UFqlpalQ="
    - "MCowBQYDK2VwAyEAjDeQ8PLKPlOyR0xvqo1bc2ByKM+ekS55wbuldfVyr/0="
