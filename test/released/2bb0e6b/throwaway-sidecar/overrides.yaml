cluster:
  labels: { env: prod, revision: "1" }
  annotations: {"dashboard":"https://grafana.example.com/d/shop?a=1,2&b=3#top","owner":"Platform team: Zürich, 東京","release":"1.10"}
  serviceUrl: https://shop.us.example.com
  serviceCheckUrl: http://127.0.0.1:43691/us1
  serviceCheckHost: shop.example.com
  serviceCheckVerify: false
  serviceTolerance: 12s
  serviceMaintenance: "Umzug nach Zürich: #7"
