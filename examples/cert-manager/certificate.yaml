# Has cert-manager issue the certificate of a sidecar (docs/operate/certificates.md). Change the URI and the issuer.
#
# To change the intermediate CA later, make every agent trust the new CA before it issues a certificate:
# 1. Append the new CA's certificate to ca.crt in every cluster, and wait until all agents have logged GOSSIP_CERTIFICATE_RELOADED.
# 2. Switch the issuer to the new CA. Run `cmctl renew` in every cluster, or wait for the regular renewal.
# 3. Once all agents use their new certificates, remove the old CA from ca.crt everywhere.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: muster-gossip
spec:
  secretName: muster-gossip
  # A renewal needs no restart.
  secretTemplate:
    annotations: { reloader.stakater.com/ignore: "true" }
  duration: 2160h
  renewBefore: 1080h
  privateKey: { algorithm: ECDSA, size: 256 }
  uris: ['spiffe://acme/node/prod-eu']
  # cert-manager omits client auth by default.
  usages: [digital signature, server auth, client auth]
  issuerRef: { name: muster-ca, kind: Issuer }
