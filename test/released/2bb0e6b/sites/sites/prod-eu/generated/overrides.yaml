# "muster render" replaces this file. Change sites.yaml, or your own kustomization.yaml.
cluster:
  serviceUrl: https://shop.eu.example.com
  serviceCheckUrl: http://127.0.0.1:8080/healthz
  prefer: role=primary,role=standby
  labels:
    env: prod
    role: standby
  annotations:
    owner: Zürich
