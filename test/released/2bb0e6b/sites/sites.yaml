mesh: acme
image: registry.example.com/muster:0.14.0
namespace: shop
workload: base/web
cluster:
  prefer: role=primary,role=standby
  labels: { env: prod }
  annotations: { owner: Zürich }
sites:
  prod-ap:
    context: prod-ap
    host: muster.ap.example.com
    monitoring: { labels: { release: prometheus } }
    proxy: { domain: example.com, checkPath: /healthz, selector: env=prod }
    cluster: { serviceUrl: "https://shop.ap.example.com", labels: { env: prod, role: primary } }
  prod-eu:
    context: prod-eu
    host: muster.eu.example.com:443
    gateway: gateway/main
    workload: base/release
    chart: Deployment/web
    readers: true
    cluster:
      serviceUrl: https://shop.eu.example.com
      serviceCheckUrl: http://127.0.0.1:8080/healthz
      labels: { env: prod, role: standby }
  store:
    context: store
    outbound: true
    workload: ""
    chart: StatefulSet/web
    rootPod: true
    cluster:
      serviceUrl: https://shop.store.example.com
      serviceCheckUrl: http://127.0.0.1:8080/healthz
      serviceMaintenance: "Umzug: #7"
      labels: { role: staging }
