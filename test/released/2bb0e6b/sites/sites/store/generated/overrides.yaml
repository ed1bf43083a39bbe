# "muster render" replaces this file. Change sites.yaml, or your own kustomization.yaml.
cluster:
  serviceUrl: https://shop.store.example.com
  serviceCheckUrl: http://127.0.0.1:8080/healthz
  serviceMaintenance: "Umzug: #7"
  prefer: role=primary,role=standby
  labels:
    role: staging
  annotations:
    owner: Zürich
