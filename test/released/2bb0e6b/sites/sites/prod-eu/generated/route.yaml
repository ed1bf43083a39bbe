# "muster render" replaces this file. Change sites.yaml, or your own kustomization.yaml.
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata:
  name: muster-agent
spec:
  parentRefs:
    - namespace: gateway
      name: main
      group: gateway.networking.k8s.io
      kind: Gateway
  hostnames:
    - muster.eu.example.com
  rules:
    - backendRefs:
        - name: muster-agent
          port: 7946
          group: ""
          kind: Service
          weight: 1
