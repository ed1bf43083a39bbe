# Configuration of eu in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of eu.
# The certificates expire on 2029-04-04. "muster renew" extends them. To replace them, and this file:
#   muster invite eu

nodeId: "eu"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's auth server is reached.
  apiPort: 8443

gossip:
  bind: "0.0.0.0:33311"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:33311"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:33311"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5jCCAYygAwIBAgIRAPXntg8ASY//UiTwllMvAgYwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjYtMTItMzEgYmI3
      YTUwMB4XDTI2MTIzMTExMjA1NVoXDTI5MDQwNDEyMjA1NVowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABPJt6meDpRNg1VWAOlYYseJX
      L9sDUnR+g6ofS1iUiQ3GIEpwjagieCM0JNcU2knyxXDMCK+U5CEtP1RT4+CohRSj
      gaIwgZ8wDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCAGA1UdEQQZMBeGFXNwaWZmZTovL2FjbWUvbm9k
      ZS9ldTAdBgNVHQ4EFgQUcowvjVl3zCog8vzLGECbN7DN6lAwHwYDVR0jBBgwFoAU
      vI7OpXc5cSt38iuFfGJyomZF4UUwCgYIKoZIzj0EAwIDSAAwRQIgR+6KMs7H8r+m
      Gzu9LaB1ivOW1vrkBpifbTQ3zY9sbl0CIQCtgSAcYIJeJvBV1O/dw65tbzVdgen7
      GK10pB1yZK9n0Q==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQguoDo56cyeKh5jjhe
      AI4owmgYM/988c13Tbab4z/R45ChRANCAATybepng6UTYNVVgDpWGLHiVy/bA1J0
      foOqH0tYlIkNxiBKcI2oIngjNCTXFNpJ8sVwzAivlOQhLT9UU+PgqIUU
      -----END PRIVATE KEY-----
    ca: |
      -----BEGIN CERTIFICATE-----
      MIIBrjCCAVSgAwIBAgIRAOa3YXraNP8Kf3gALT0A3QAwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjYtMTItMzEgYmI3
      YTUwMB4XDTI2MTIzMTExMjA1NVoXDTM2MTIyODEyMjA1NVowNTENMAsGA1UEChME
      YWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjYtMTItMzEgYmI3YTUwMFkwEwYH
      KoZIzj0CAQYIKoZIzj0DAQcDQgAEQP+g5YMLGaY8cxaH76GvWM2wBybelULwcRSR
      2wt72Yx3B/Wj3HCVJVEU56B4uSmhyQdgCBL/wVzo01jyUBA/tKNFMEMwEgYDVR0T
      AQH/BAgwBgEB/wIBADAOBgNVHQ8BAf8EBAMCAQYwHQYDVR0OBBYEFLyOzqV3OXEr
      d/IrhXxicqJmReFFMAoGCCqGSM49BAMCA0gAMEUCIH2wDMg2T8NXaatlvK7mSiFl
      1YGwriPKNdeCDR5+gDPUAiEA2SBi7BlWmUUc3kH4qFxs0wecSjnlAehr4UHQB8K+
      a0M=
      -----END CERTIFICATE-----

# The auth server, which lets people sign in. "muster up" starts it if it has users, or policy keys and access to Kubernetes.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:8443"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6zCCAZKgAwIBAgIRAOIJX04xShJxWtEd1sG46tMwCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjYtMTItMzEgYmI3
      YTUwMB4XDTI2MTIzMTExMjA1NVoXDTI5MDQwNDEyMjA1NVowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABP4UUAO/Szp6rmz/6DsVzRrv
      W7oUh/EiiNELjUSzr3RtRqcnWiDwiznaKgBKxJSBtpb8dmeGtDrRDAMkO6UczOqj
      gagwgaUwDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCYGA1UdEQQfMB2GFXNwaWZmZTovL2FjbWUvYXV0
      aC9ldYcEfwAAATAdBgNVHQ4EFgQURHn2y9Blbmv2NRHYnHutF0jS2dAwHwYDVR0j
      BBgwFoAUvI7OpXc5cSt38iuFfGJyomZF4UUwCgYIKoZIzj0EAwIDRwAwRAIgBKN4
      pdxd6OBiVbWmyttlUoyjT7rycQUjxoIq1ImUMKMCICPeurNXpumVyOeXyQxjau5S
      qDEbkpZJvcrOk1XquhGq
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg4ahgQOD90E/zHQ7E
      v++ITxOO/wt437q6yTbf67C2M4uhRANCAAT+FFADv0s6eq5s/+g7Fc0a71u6FIfx
      IojRC41Es690bUanJ1og8Is52ioASsSUgbaW/HZnhrQ60QwDJDulHMzq
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAxvu+64Pv7op+bsOGRFsO7DvS35eL4fZxGu6nDIl09Bs="
