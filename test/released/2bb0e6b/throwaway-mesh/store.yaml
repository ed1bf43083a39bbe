# Configuration of store in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of store.
# The certificates expire on 2029-04-14. "muster renew" extends them. To replace them, and this file:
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
    - "127.0.0.1:28583"
    - "127.0.0.1:30807"
    - "127.0.0.1:24417"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6TCCAY6gAwIBAgIQb+tETxuW8zao0osMgpJBMzAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0xMCBkNjZl
      NTkwHhcNMjcwMTEwMDY0NDE3WhcNMjkwNDE0MDc0NDE3WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEcUf2Tx7fHvtIrNo9fuJk38KY
      6sutLNkmJZSnjugl3uW2gEs/ZyoysjULM7gGvjhJkNfKCjnCH8xyhu0n2cJQG6OB
      pTCBojAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwIwYDVR0RBBwwGoYYc3BpZmZlOi8vYWNtZS9ub2Rl
      L3N0b3JlMB0GA1UdDgQWBBQG/rhPsMedkFBPkykSp8wesUXPVTAfBgNVHSMEGDAW
      gBSBgrpXvv9ANQdhkdSR8moxRDuTxzAKBggqhkjOPQQDAgNJADBGAiEAsm4bzmjY
      CnoQ6k9Ci+UEZFHK/2dinBmiID3mqtNmO4MCIQD+6YWqRJVp7A5A0/Nksrc0INho
      4MCUef610S5sIJ0/5g==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgptnInuhW8VZMyePN
      Yozm3g3rvPeP5w7lKhokxcpp8zyhRANCAARxR/ZPHt8e+0is2j1+4mTfwpjqy60s
      2SYllKeO6CXe5baASz9nKjKyNQszuAa+OEmQ18oKOcIfzHKG7SfZwlAb
      -----END PRIVATE KEY-----
    ca: |
      -----BEGIN CERTIFICATE-----
      MIIBrjCCAVOgAwIBAgIQVAb/Jf1mDymnM2XOBmrKMTAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0xMCBkNjZl
      NTkwHhcNMjcwMTEwMDY0NDA1WhcNMzcwMTA3MDc0NDA1WjA1MQ0wCwYDVQQKEwRh
      Y21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0xMCBkNjZlNTkwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAAQSQ4ghkIpobuZROZ3UP9Siey6ACLl4EUPZ217A
      RCQ+5dWae/EPBFC9paXpmP/z2ozaRz11k6iDzW54rrfWHhR8o0UwQzASBgNVHRMB
      Af8ECDAGAQH/AgEAMA4GA1UdDwEB/wQEAwIBBjAdBgNVHQ4EFgQUgYK6V77/QDUH
      YZHUkfJqMUQ7k8cwCgYIKoZIzj0EAwIDSQAwRgIhAJ0JJsaZeJLx3B1vh5s7D9uB
      smUWlRTJv6wj5rwAczw+AiEAzHSIzMWn9LhQ60QV6Y5hUU67U8kl45QSL+rQGCoy
      DTA=
      -----END CERTIFICATE-----

# The sign-in server, which lets people sign in. "muster up" starts it if it has users, or policy keys and MUSTER_AUTH_KUBECONFIG.
auth:
  # usersFile: /etc/muster/users.yaml
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB+jCCAZ+gAwIBAgIQHsD0mSBRnbvmc1f9gBMTWTAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0xMCBkNjZl
      NTkwHhcNMjcwMTEwMDY0NDE3WhcNMjkwNDE0MDc0NDE3WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEhNyH8wAX5zOBquYlHuNuB/GL
      SOB2w4jgRAzn7CyWC3ZvK3sHuIZyhqyAhbBIVDCw7v/tkDbRedATUQvHi4tL4KOB
      tjCBszAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwNAYDVR0RBC0wK4YYc3BpZmZlOi8vYWNtZS9hdXRo
      L3N0b3Jlgglsb2NhbGhvc3SHBH8AAAEwHQYDVR0OBBYEFF+NM0PfsCudX0M0QZ24
      bMkzfmg6MB8GA1UdIwQYMBaAFIGCule+/0A1B2GR1JHyajFEO5PHMAoGCCqGSM49
      BAMCA0kAMEYCIQD3j34I6omFERAYqkuMP6J326Q86Rtv/Hohk3cpBB0TlwIhAJwi
      d685I8uS/sNpvCB+AhK52LgLX9zQEMdqb5848HEA
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgol02MIVQPriaUxP1
      /lrDSfG/6QDpLJ1NI3EzmEB+B3qhRANCAASE3IfzABfnM4Gq5iUe424H8YtI4HbD
      iOBEDOfsLJYLdm8rewe4hnKGrICFsEhUMLDu/+2QNtF50BNRC8eLi0vg
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEA+NKx9HPEy4rBuawBsx1uqu/mWvpLufmb5dnWzDU3qwA="
    - "MCowBQYDK2VwAyEA49cE1WRfV6FMD3ZQ9keuifMfIpTWxCPW9rIKdmvfV+g="
    - "MCowBQYDK2VwAyEATxKs1U1YbJ8QuJ0rBlxtdKgyEZuD6jwCpZm5vGQg7lU="
