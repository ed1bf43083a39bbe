kubernetes:
  authServer:
    enabled: true
  rollingUpdate: true
auth:
  grantableRoles:
    - muster-view
    - cluster-admin
  impersonate: true
