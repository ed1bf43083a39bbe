# Configuration of eu in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of eu.
# The certificates expire on 2029-04-14. "muster renew" extends them. To replace them, and this file:
#   muster invite eu

nodeId: "eu"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's sign-in server is reached.
  apiPort: 24076

gossip:
  bind: "0.0.0.0:28583"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:28583"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:28583"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5jCCAYygAwIBAgIRAOBy4nR0wqNJnPrlz0q0FCwwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMTAgZDY2
      ZTU5MB4XDTI3MDExMDA2NDQwN1oXDTI5MDQxNDA3NDQwN1owDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABArSAEdw7pyQSddZ8G5bDeLn
      JL/H7S5OZ+ExyKv/TZctEYYAO3RxbgSJXurZUdZBEjoIrNhmXSVQjkUF1FMTHKyj
      gaIwgZ8wDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCAGA1UdEQQZMBeGFXNwaWZmZTovL2FjbWUvbm9k
      ZS9ldTAdBgNVHQ4EFgQULqPqFT1XZKFbaXKQRCjhyXvdylowHwYDVR0jBBgwFoAU
      gYK6V77/QDUHYZHUkfJqMUQ7k8cwCgYIKoZIzj0EAwIDSAAwRQIgWZEg+1iQknnt
      VFO77uiTiKd4eH3z0SrEu7GsQsHqsjICIQCfpA3nSu3qyG2tm6+nXwIOrddjvs6C
      Cz53B/+YDKxU4Q==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgpZdM3YZq3l6y0xIH
      EPFUeb+DcPF108hbhcPpybmncy+hRANCAAQK0gBHcO6ckEnXWfBuWw3i5yS/x+0u
      TmfhMcir/02XLRGGADt0cW4EiV7q2VHWQRI6CKzYZl0lUI5FBdRTExys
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
  bind: "0.0.0.0:24076"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6zCCAZGgAwIBAgIQYZVMm9JumG3+xbU4Esp0RTAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNy0wMS0xMCBkNjZl
      NTkwHhcNMjcwMTEwMDY0NDA3WhcNMjkwNDE0MDc0NDA3WjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEfC0oAKK8Adbh2tjl+d7JsRhH
      mDKRW46f2QfRr8/MMXU8igOqOycukFpkiCTKyUoCBQw5UmQi+YfESybZZeGDc6OB
      qDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRo
      L2V1hwR/AAABMB0GA1UdDgQWBBSjGY4qBUCyp8C8YUxs6hLVtVYZsjAfBgNVHSME
      GDAWgBSBgrpXvv9ANQdhkdSR8moxRDuTxzAKBggqhkjOPQQDAgNIADBFAiA4P3up
      jwh72F0JFVqEJt+QecorrIlYfsQo4ey5ccXuOQIhAJwDRYBcThv8D6QL0nSNUKnP
      JcZLHuJTKTUT40+ThmN3
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgWgO+IAFWGpjybHj7
      JzN55eWqcFtfrEbxG2zT7yp2XkuhRANCAAR8LSgAorwB1uHa2OX53smxGEeYMpFb
      jp/ZB9Gvz8wxdTyKA6o7Jy6QWmSIJMrJSgIFDDlSZCL5h8RLJtll4YNz
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEA+NKx9HPEy4rBuawBsx1uqu/mWvpLufmb5dnWzDU3qwA="
    - "MCowBQYDK2VwAyEA49cE1WRfV6FMD3ZQ9keuifMfIpTWxCPW9rIKdmvfV+g="
    - "MCowBQYDK2VwAyEATxKs1U1YbJ8QuJ0rBlxtdKgyEZuD6jwCpZm5vGQg7lU="
