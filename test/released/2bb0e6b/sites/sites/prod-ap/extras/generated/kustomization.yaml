# "muster render" replaces this file. Change sites.yaml, or your own kustomization.yaml.
namespace: shop
resources:
  - proxy
  - monitor.yaml
  - rules.yaml
images:
  - name: registry.example.com/muster
    newName: registry.example.com/muster
    newTag: 0.14.0
configMapGenerator:
  - name: muster-failover
    literals:
      - SERVICES_URL=http://muster-readers:7981/api/v1alpha1/services?labelSelector=env%3Dprod
      - DOMAIN=example.com
      - CHECK_PATH=/healthz
      - FIRST_SITE=shop.ap.example.com
      - SECOND_SITE=shop.eu.example.com
patches:
  - target:
      group: monitoring.coreos.com
    patch: "- { op: add, path: /metadata/labels, value: {\"release\":\"prometheus\"} }\n"
