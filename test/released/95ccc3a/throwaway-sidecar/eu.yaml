# Configuration of eu in the mesh acme, for: muster up FILE
#
# Keep this file secret: it contains the private keys of eu.
# The certificates expire on 2029-04-13. "muster renew" extends them. To replace them, and this file:
#   muster invite eu

nodeId: "eu"
mesh: "acme"

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's sign-in server is reached.
  apiPort: 8443

gossip:
  bind: "0.0.0.0:41129"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:41129"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:41129"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB5jCCAYygAwIBAgIRAJ0zeubwNxIpKLCPCNhnlT0wCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDkgNzk5
      MGQ0MB4XDTI3MDEwOTE2Mzk1OVoXDTI5MDQxMzE3Mzk1OVowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABGK/LQYuLJA1duHSew/Oc07P
      G35JvseBOf6NrsV/YJRcZdAeQ+cXoKt1Z1zaPkX6fP/UZ2m9Spa+aIBTCVY2xLSj
      gaIwgZ8wDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCAGA1UdEQQZMBeGFXNwaWZmZTovL2FjbWUvbm9k
      ZS9ldTAdBgNVHQ4EFgQU1x4gJAbGxhEyFNGkNaX9kBdat38wHwYDVR0jBBgwFoAU
      tX8YkdDAoAMtCdo2A9R6jhIKkC8wCgYIKoZIzj0EAwIDSAAwRQIhANIm6GGne1it
      7tyNAwipvxhCp5u6uEdiOld3wAa2hgxXAiAXM2cla0+YsXnyTaDtKGqssyUEsNpM
      zKCdrqzKOjY11Q==
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgY6rFDgqRVoXPWZ5V
      NBK2EsIhCEIEsquAGEHb+NauZWWhRANCAARivy0GLiyQNXbh0nsPznNOzxt+Sb7H
      gTn+ja7Ff2CUXGXQHkPnF6CrdWdc2j5F+nz/1GdpvUqWvmiAUwlWNsS0
      -----END PRIVATE KEY-----
    ca: |
      -----BEGIN CERTIFICATE-----
      MIIBrjCCAVSgAwIBAgIRAOF8I7o7E0XJNGVncSHX4fswCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDkgNzk5
      MGQ0MB4XDTI3MDEwOTE2Mzk1N1oXDTM3MDEwNjE3Mzk1N1owNTENMAsGA1UEChME
      YWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDkgNzk5MGQ0MFkwEwYH
      KoZIzj0CAQYIKoZIzj0DAQcDQgAEs8Hz5cj+Hsm2V4JN4kRmZpATOS0dWBbQmAJs
      1hhpaAEfKgFOsHQ4NONAjISEjAKEibanClmDhzoX2eeNs82bPaNFMEMwEgYDVR0T
      AQH/BAgwBgEB/wIBADAOBgNVHQ8BAf8EBAMCAQYwHQYDVR0OBBYEFLV/GJHQwKAD
      LQnaNgPUeo4SCpAvMAoGCCqGSM49BAMCA0gAMEUCIQDXTxeglIyDlBpUBfZIZAWO
      EkC5tvNb7J2QW0xJp34xoAIgdUvXIx1vCxTcJupHRtnca5FSltTGatMBtemTbRki
      6Lo=
      -----END CERTIFICATE-----

# The sign-in server, which lets people sign in. "muster up" starts it if it has users, or policy keys and MUSTER_AUTH_KUBECONFIG.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:8443"
  tls:
    cert: |
      -----BEGIN CERTIFICATE-----
      MIIB6zCCAZKgAwIBAgIRAMSDqa+KO2H4z70318tXnQswCgYIKoZIzj0EAwIwNTEN
      MAsGA1UEChMEYWNtZTEkMCIGA1UEAxMbTXVzdGVyIENBIDIwMjctMDEtMDkgNzk5
      MGQ0MB4XDTI3MDEwOTE2Mzk1OVoXDTI5MDQxMzE3Mzk1OVowDzENMAsGA1UEChME
      YWNtZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABAzJvUgZMua/jWt+nqaMuomM
      i2LmNFtOZR49a5DZQY/M7/Qu7d1dwEIbIY7qfyGzRBvNSbMbyzgQ2KHqIkEYKeOj
      gagwgaUwDAYDVR0TAQH/BAIwADAOBgNVHQ8BAf8EBAMCB4AwHQYDVR0lBBYwFAYI
      KwYBBQUHAwEGCCsGAQUFBwMCMCYGA1UdEQQfMB2GFXNwaWZmZTovL2FjbWUvYXV0
      aC9ldYcEfwAAATAdBgNVHQ4EFgQUtahiyHQ7apBhBl72X6PUHgqO+ZowHwYDVR0j
      BBgwFoAUtX8YkdDAoAMtCdo2A9R6jhIKkC8wCgYIKoZIzj0EAwIDRwAwRAIgH+jz
      oGc+kU5RlXbW4bHgBtrZdDEG3SX7z2BBOlaW15wCIFDv7WWTcQTf29LAzmR9dFN8
      YHxEUfGX0wp4EfnJytAv
      -----END CERTIFICATE-----
    key: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg+G054dVbOW4uibt/
      p98RsOi+q8Yqc4tDAhhiGtJJJpWhRANCAAQMyb1IGTLmv41rfp6mjLqJjIti5jRb
      TmUePWuQ2UGPzO/0Lu3dXcBCGyGO6n8hs0QbzUmzG8s4ENih6iJBGCnj
      -----END PRIVATE KEY-----

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAhjf4QPru4Cbvcr6fwPqqpK1AdI/OkssZZV7M44GuL4o="
