# Configuration of eu in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of eu.
# The certificates expire on 2029-04-06. "muster renew" extends them. To replace them, and this file:
#   muster invite eu

nodeId: "eu"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's auth server is reached.
  apiPort: 27584

gossip:
  bind: "0.0.0.0:25886"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:25886"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:25886"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5TCCAYygAwIBAgIRAKTUUBfhvbjZydpPPlFywVwwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDIgOTc0
      NWI4MB4XDTI3MDEwMjA2MTIwMFoXDTI5MDQwNjA3MTIwMFowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABEOipxukH1LfaE3d3HZ5YdUn
      sKwZWK0ziNYj22MVZS2wYEcgE+BhaborEJ50l+4s+UE8pt4l4h3janJnHTFjXIqj
      gaIwgZ8wDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCAGA1UdEQQZMBeGFXNwaWZmZTovL2FjbWUvbm9k
      ZS9ldTAdBgNVHQ4EFgQUfGQIcHBtHrscQu75w5ixAh1PQocwHwYDVR0jBBgwFoAU
      W0cIFn3wOA7hTocOqWLpSu5ku7QwCgYIKoZIzj0EAwIDRwAwRAIgTbaJUJvBv1r2
      /eU9b9VjOyKFFfWjp3OMbTiXN9RwXh4CIDpL8oGQ+1a5k4F70cBc2A5tyqNEHNz5
      x1fvSgfnXU5W
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgw37lCzi7tja73/o2
      W41b1kwlYmeZpFBgQIubP6xhRt6hRANCAARDoqcbpB9S32hN3dx2eWHVJ7CsGVit
      M4jWI9tjFWUtsGBHIBPgYWm6KxCedJfuLPlBPKbeJeId42pyZx0xY1yK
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
  bind: "0.0.0.0:27584"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB7TCCAZKgAwIBAgIRAPshCtzF87kkqKTyZyL8sAMwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDIgOTc0
      NWI4MB4XDTI3MDEwMjA2MTIwMFoXDTI5MDQwNjA3MTIwMFowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABGoYnOAFe9NEZVy6jTL59LDO
      MRBq91d7gvvporMLthnXILMb2vMcBmFOVs/5RH6IR91Zg9VwH7Xgz6NP+CrRtmmj
      gagwgaUwDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCYGA1UdEQQfMB2GFXNwaWZmZTovL2FjbWUvYXV0
      aC9ldYcEfwAAATAdBgNVHQ4EFgQUW9hVu+WSLcCjZiGCDg4+ilQ0wBgwHwYDVR0j
      BBgwFoAUW0cIFn3wOA7hTocOqWLpSu5ku7QwCgYIKoZIzj0EAwIDSQAwRgIhAO3/
      DZLKlkj6jasZxUPkjTOfr5ugt59dfRzwF+9B+JJNAiEAsa/ZtB5wR3ezhscotYlT
      6mCasLt65sYZmn+sSgOQ5cs=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgpebHH0xjiEWGSmyG
      r/+rff2s9GG4eXZ64MH+QaN5Vu+hRANCAARqGJzgBXvTRGVcuo0y+fSwzjEQavdX
      e4L76aKzC7YZ1yCzG9rzHAZhTlbP+UR+iEfdWYPVcB+14M+jT/gq0bZp
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEA26FAf3WnMnld/o4nyvA4rb42s2ijnojc7ELmx1EBIpw="
    - "MCowBQYDK2VwAyEAPiJg81NYj0FlP6B9WXjLv6JPNugHzRi7Xm7UFqlpalQ="
    - "MCowBQYDK2VwAyEAjDeQ8PLKPlOyR0xvqo1bc2ByKM+ekS55wbuldfVyr/0="
