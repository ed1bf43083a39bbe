# "muster render" replaces this file. Change sites.yaml, or your own kustomization.yaml.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: muster-agent
spec:
  selector:
    matchLabels:
      muster.internal/agent: "true"
  podMetricsEndpoints:
    - port: muster-metrics
      interval: 15s
      relabelings:
        - targetLabel: job
          replacement: muster
        - targetLabel: mesh
          replacement: acme
