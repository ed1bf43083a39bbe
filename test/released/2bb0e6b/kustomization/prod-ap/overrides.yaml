cluster:
  labels:
    env: prod
  # The order of /services here.
  prefer: role=primary
  # Where other clusters reach your server, such as your ingress.
  serviceUrl: https://shop.ap.example.com
  # Where the agent checks it inside the pod. Over HTTP, only 2xx passes.
  serviceCheckUrl: http://127.0.0.1:8080/healthz
