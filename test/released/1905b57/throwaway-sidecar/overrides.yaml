cluster:
  labels: { env: prod, revision: "1" }
  serviceUrl: https://shop.us.example.com
  serviceCheckUrl: http://127.0.0.1:40061/us1
  serviceCheckHost: shop.example.com
  serviceMaintenance: "Umzug nach Zürich: #7"
