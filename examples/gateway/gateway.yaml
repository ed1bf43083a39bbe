# This stands for the Gateway that you already have (docs/install/networking.md). Copy only the listener that your route names.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: main, namespace: gateway }
spec:
  gatewayClassName: traefik
  listeners:
    # Your existing listener. If its port is not 443, use its port in the next two listeners as well.
    - name: https
      port: 443
      protocol: HTTPS
      tls: { certificateRefs: [{ name: wildcard-tls }] }
      allowedRoutes: { namespaces: { from: All } }

    # For the sidecar. No HTTPRoute may have this exact name, because it would get the connections.
    - name: muster
      port: 443
      hostname: muster.ap.example.com
      protocol: TLS
      tls: { mode: Passthrough }
      allowedRoutes:
        namespaces: { from: Selector, selector: { matchLabels: { kubernetes.io/metadata.name: shop } } }

    # For chart.yaml.
    - name: muster-chart
      port: 443
      hostname: relay.ap.example.com
      protocol: TLS
      tls: { mode: Passthrough }
      allowedRoutes:
        namespaces: { from: Selector, selector: { matchLabels: { kubernetes.io/metadata.name: muster } } }

    # For port-7946.yaml. The gateway's load balancer must expose this port, and Traefik needs an entry point for it.
    - name: muster-7946
      port: 7946
      protocol: TLS
      tls: { mode: Passthrough }
      allowedRoutes:
        namespaces: { from: Selector, selector: { matchLabels: { kubernetes.io/metadata.name: shop } } }
