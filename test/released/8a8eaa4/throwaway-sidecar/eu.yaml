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
  apiPort: 8443

gossip:
  bind: "0.0.0.0:44615"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:44615"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:44615"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5DCCAYugAwIBAgIQfJCVyCAkqm8zAaUe7CrsajAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMiBmZjlm
      NjcwHhcNMjcwMTAyMDYxMzAxWhcNMjkwNDA2MDcxMzAxWjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEWthjYBSo2u3BOGJjfvQ96Rnk
      fG+kcN/aRyKmBG7kK9h0drvvwRtS+nXK/XeRlA9tGX/pwo2bihW02DcUvT8D8KOB
      ojCBnzAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwIAYDVR0RBBkwF4YVc3BpZmZlOi8vYWNtZS9ub2Rl
      L2V1MB0GA1UdDgQWBBQF13l+i07s1+ZRaJmjLy115sQ5IjAfBgNVHSMEGDAWgBQd
      x9AkJvrlRiNfO2F5k2kFmam+IjAKBggqhkjOPQQDAgNHADBEAiAr6x0944zgBuvq
      FEVVKuDdzr3y1BFCALmWLC6dh+X3egIgQvf9DmmW88Ukqs/Xn9UqCp4nhYBOKCXE
      NrZM8BQzx2A=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgv/2QNSXZdFyXdCEC
      BWCHDqHGyv1f69W/M2YwUmf543GhRANCAARa2GNgFKja7cE4YmN+9D3pGeR8b6Rw
      39pHIqYEbuQr2HR2u+/BG1L6dcr9d5GUD20Zf+nCjZuKFbTYNxS9PwPw
      -----END PRIVATE KEY-----
    ca: |
      -----BEGIN CERTIFICATE-----
      MIIBrzCCAVSgAwIBAgIRAM8EDFNvY2topw/4J9gTUIMwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDIgZmY5
      ZjY3MB4XDTI3MDEwMjA2MTMwMVoXDTM2MTIzMDA3MTMwMVowNTENMAsGA1UEChME
      YWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDIgZmY5ZjY3MFkwEwYH
      KoZIzj0CAQYIKoZIzj0DAQcDQgAEHwiiejJ4ZV1ctT8oGFhk9QRnhTW93C1kiFfw
      +rkaUALpEoI+dlY0nfKtZbz1ktJX9bXvEUsVSzw8i3OkShf7v6NFMEMwEgYDVR0T
      AQH/BAgwBgEB/wIBADAOBgNVHQ8BAf8EBAMCAQYwHQYDVR0OBBYEFB3H0CQm+uVG
      I187YXmTaQWZqb4iMAoGCCqGSM49BAMCA0kAMEYCIQCBzrsGvsfLOzVqeUvwCDq1
      +AWXRnx/iQtsScYaEm5j1QIhAOV3ta/9t+up5IGz2Kf514i5WCcK8Sin8OojHrKH
      L1AS
      -----END CERTIFICATE-----

# The auth server, which lets people sign in. "muster up" starts it if it has users, or policy keys and access to Kubernetes.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:8443"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6zCCAZGgAwIBAgIQGXLWsYQTIYyOZwAkKWCkvzAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0wMiBmZjlm
      NjcwHhcNMjcwMTAyMDYxMzAxWhcNMjkwNDA2MDcxMzAxWjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAENI14zqjwdWjn0RIX3vdEdtZb
      3p5pI2wth+s1tD9xCZHYjlsOy3Qnwo6JnIc10EqiY7Iejtt04B1+BA/APqT146OB
      qDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRo
      L2V1hwR/AAABMB0GA1UdDgQWBBSXPp4HiX5SvGMF3cUoP+uWRjDsIDAfBgNVHSME
      GDAWgBQdx9AkJvrlRiNfO2F5k2kFmam+IjAKBggqhkjOPQQDAgNIADBFAiBs7CI2
      cz6z/JBeg7DtndBGUlUir+elxmYd7RS/uYOL3gIhAORsm17kxF6DAFO+/qhMTySX
      aZ3DUUrqh0rrqCDxtgim
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg4vMiuFeAnWcJK+H5
      Koy5q9f0phIfzxHQg4JYYWGznT2hRANCAAQ0jXjOqPB1aOfREhfe90R21lvenmkj
      bC2H6zW0P3EJkdiOWw7LdCfCjomchzXQSqJjsh6O23TgHX4ED8A+pPXj
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAh+WunnLCiX7dMzck+9TE19TLFvxqK1uVB2+1dQyjS4o="
