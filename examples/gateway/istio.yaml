# Keeps Istio's gateway from wrapping gossip in Istio's own mutual TLS, which no proxy would unwrap on an excluded port
# (docs/install/sidecar-options.md). Gossip stays encrypted by the agents.
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: { name: muster-agent, namespace: shop }
spec:
  host: muster-agent.shop.svc.cluster.local
  trafficPolicy: { tls: { mode: DISABLE } }
