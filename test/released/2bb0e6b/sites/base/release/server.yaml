apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: { name: web }
spec:
  interval: 10m
  chart: { spec: { chart: web, sourceRef: { kind: HelmRepository, name: charts } } }
