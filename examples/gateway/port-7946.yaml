# Routes gossip to the sidecar under your server's own name. It needs the listener muster-7946 of gateway.yaml.
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata: { name: muster-agent, namespace: shop }
spec:
  parentRefs: [{ name: main, namespace: gateway, sectionName: muster-7946 }]
  hostnames: [shop.eu.example.com]
  rules:
    - backendRefs: [{ name: muster-agent, port: 7946 }]
