# Configuration of us in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of us.
# The certificates expire on 2029-04-06. "muster renew" extends them. To replace them, and this file:
#   muster invite us

nodeId: "us"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's auth server is reached.
  apiPort: 21888

gossip:
  bind: "0.0.0.0:21782"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:21782"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:25886"
    - "127.0.0.1:21782"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5TCCAYugAwIBAgIQDuWXX0uiMQsJyZz2FWd6PjAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMiA5NzQ1
      YjgwHhcNMjcwMTAyMDYxMjAxWhcNMjkwNDA2MDcxMjAxWjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEVcphkP6eQ1Cz/JIyLaZmv6bu
      r0JnnTqIQfrtBP27bnn/f1ZkjR7dczQ8Dmv9y8sRadJzawttVMNqwsekByUJzKOB
      ojCBnzAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwIAYDVR0RBBkwF4YVc3BpZmZlOi8vYWNtZS9ub2Rl
      L3VzMB0GA1UdDgQWBBQDIcm5Ig4aUsvJkZJMDmZ82Q/TYDAfBgNVHSMEGDAWgBRb
      RwgWffA4DuFOhw6pYulK7mS7tDAKBggqhkjOPQQDAgNIADBFAiAyog8CSu3YyiFw
      FeCiduJmqf5xvHk29sj4QdpOQ9Yn3AIhAOPE8o5nevk3bmdsYNKJYM0bZmpL6Nv1
      2lnCYGlIKk6C
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg7nvI9cHB6mVdhS1h
      T3LSf99YEM6h+bbtnHs4R6pYZUOhRANCAARVymGQ/p5DULP8kjItpma/pu6vQmed
      OohB+u0E/btuef9/VmSNHt1zNDwOa/3LyxFp0nNrC21Uw2rCx6QHJQnM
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
  bind: "0.0.0.0:21888"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6zCCAZGgAwIBAgIQdw8epgsHI0lKhD7PqSP++jAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMiA5NzQ1
      YjgwHhcNMjcwMTAyMDYxMjAxWhcNMjkwNDA2MDcxMjAxWjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEtMqvmcbNeGde51IUAgsQV1Fo
      vjbylVreq5UIQxUQ2lzcRzv4dtxYb/naJCUZMTjgrUk4lj8TY9pZqGdpVd5GbqOB
      qDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRo
      L3VzhwR/AAABMB0GA1UdDgQWBBQNzqf5pNyZxcmysq+LEsfAVDUu8jAfBgNVHSME
      GDAWgBRbRwgWffA4DuFOhw6pYulK7mS7tDAKBggqhkjOPQQDAgNIADBFAiEA5nfH
      63rp+c1Ep4cZ7JnC8KC7oaBvw4SZwBYNEM33GuQCIElgRhmeWkbAcHQlx+tjjJDL
      Ze0ee95Qi49c1mVAs4Sx
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgM6fqxbheoHJ9Beu6
      tIPXE6D+5HJEfOZdjpelaPZxLJ6hRANCAAS0yq+Zxs14Z17nUhQCCxBXUWi+NvKV
      Wt6rlQhDFRDaXNxHO/h23Fhv+dokJRkxOOCtSTiWPxNj2lmoZ2lV3kZu
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEA26FAf3WnMnld/o4nyvA4rb42s2ijnojc7ELmx1EBIpw="
    - "MCowBQYDK2VwAyEAPiJg81NYj0FlP6B9WXjLv6JPNugHzRi7Xm7UFqlpalQ="
    - "MCowBQYDK2VwAyEAjDeQ8PLKPlOyR0xvqo1bc2ByKM+ekS55wbuldfVyr/0="
