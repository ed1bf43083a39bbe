# Configuration of us in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of us.
# The certificates expire on 2029-03-30. To replace them, and this file:
#   muster invite us

nodeId: "us"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's auth server is reached.
  apiPort: 30503

gossip:
  bind: "0.0.0.0:31763"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:31763"
  # The reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:28692"
    - "127.0.0.1:31763"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5zCCAYygAwIBAgIRAJ2oWAidn93QIBefeyKzDaIwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjYtMTItMjYgYzNi
      MWQyMB4XDTI2MTIyNjE2MzYwMFoXDTI5MDMzMDE3MzYwMFowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABGiQB+X8EY6m3x7fYluYVIx2
      JKs1BiGxfs6YR3H4SDrRXHJafUfdz8ehK/VRptHSRSOl4fQgZisJEYnXp+E9EGOj
      gaIwgZ8wDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCAGA1UdEQQZMBeGFXNwaWZmZTovL2FjbWUvbm9k
      ZS91czAdBgNVHQ4EFgQUmLMZ29c3lJK858mJ08e8e01GDDswHwYDVR0jBBgwFoAU
      tH7e7+s/A+4Khlhih1e9ff/+3TcwCgYIKoZIzj0EAwIDSQAwRgIhALwDH6WYg10N
      BK25DvAgUv107ZzGsecv2LXxGYoNrVuTAiEAjH6z2eqB3u6XjWMRj5behjvb80OB
      LulkqwfNuBTh5nE=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg/MjjIFMkUkSjA9Y0
      DwWLkhnTYIh80RoDQUAVVt75GCOhRANCAARokAfl/BGOpt8e32JbmFSMdiSrNQYh
      sX7OmEdx+Eg60VxyWn1H3c/HoSv1UabR0kUjpeH0IGYrCRGJ16fhPRBj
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
  bind: "0.0.0.0:30503"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6jCCAZGgAwIBAgIQBMDlsbvHfyexLRRn7vim8TAKBggqhkjOPQQDAjA1MQ0w
      CwYDVQQKEwRhY21lMSQwIgYDVQQDExtNdXN0ZXIgQ0EgMjAyNi0xMi0yNiBjM2Ix
      ZDIwHhcNMjYxMjI2MTYzNjAwWhcNMjkwMzMwMTczNjAwWjAPMQ0wCwYDVQQKEwRh
      Y21lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEGr18wvCdcOvN/u9uaTVGYqKu
      +w7bYdA9NJa5TzBpoBSCrPHzC1/fugzsEStbZObk5n99cvPkZEN0ZbJqn3hQ96OB
      qDCBpTAMBgNVHRMBAf8EAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAUBggr
      BgEFBQcDAQYIKwYBBQUHAwIwJgYDVR0RBB8wHYYVc3BpZmZlOi8vYWNtZS9hdXRo
      L3VzhwR/AAABMB0GA1UdDgQWBBRoEzlA7pQXxd8rbGT5BWajLRTCOzAfBgNVHSME
      GDAWgBS0ft7v6z8D7gqGWGKHV719//7dNzAKBggqhkjOPQQDAgNHADBEAiB/Aton
      ySal7AEgdxCyP/d5l+/Tx+f4HdEqjGtBYK0G1gIgf2aZV+h8CGW0SWd2NvbRN4Ov
      3fbvlB1FT0w2cd3Z4WI=
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgONUguC9v3sIuZhsB
      apTGIu1WXAWs9LkZ34MgqEDaNUChRANCAAQavXzC8J1w683+725pNUZioq77Dtth
      0D00lrlPMGmgFIKs8fMLX9+6DOwRK1tk5uTmf31y8+RkQ3RlsmqfeFD3
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAv8RwVR4h4wfM9jDvGxwfbn822uXyNq5afPVNk69Q5PQ="
