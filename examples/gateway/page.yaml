# Routes the page and the API to the readers' port (docs/use/page.md).
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: muster-readers, namespace: shop }
spec:
  # Name your HTTPS listener, because people enter a token here.
  parentRefs: [{ name: main, namespace: gateway, sectionName: https }]
  hostnames: [clusters.example.com]
  rules:
    - backendRefs: [{ name: muster-readers, port: 7981 }]
      # A watch is one endless response, and 0s turns the timeout off. On GKE's own gateway, remove this, or it refuses the route.
      timeouts: { request: 0s }
