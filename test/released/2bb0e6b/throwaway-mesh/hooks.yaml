---
# Source: muster/templates/guard.yaml
apiVersion: v1
kind: Secret
metadata:
  name: "muster-guard-pre-upgrade"
  namespace: "muster"
  labels:
    app.kubernetes.io/instance: muster
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: muster
    app.kubernetes.io/version: 0.14.0
    helm.sh/chart: muster-0.14.0
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    # This weight runs the hook before the hooks of a parent chart.
    helm.sh/hook-weight: "-1000"
    revision: "1"
    hasKeys: "true"
    authServer: "true"
    cluster: store of the mesh acme
    impersonate: "true"
    name: muster
    replicas: "1"
    roles: muster-view,cluster-admin
    rollingUpdate: "true"
---
# Source: muster/templates/guard.yaml
apiVersion: v1
kind: Secret
metadata:
  name: "muster-guard-pre-rollback"
  namespace: "muster"
  labels:
    app.kubernetes.io/instance: muster
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: muster
    app.kubernetes.io/version: 0.14.0
    helm.sh/chart: muster-0.14.0
  annotations:
    helm.sh/hook: pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    # This weight runs the hook before the hooks of a parent chart.
    helm.sh/hook-weight: "-1000"
    revision: "1"
    hasKeys: "true"
    authServer: "true"
    cluster: store of the mesh acme
    impersonate: "true"
    name: muster
    replicas: "1"
    roles: muster-view,cluster-admin
    rollingUpdate: "true"
---
# Source: muster/templates/guard.yaml
apiVersion: v1
kind: Secret
metadata:
  name: "muster-guard-pre-delete"
  namespace: "muster"
  labels:
    app.kubernetes.io/instance: muster
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: muster
    app.kubernetes.io/version: 0.14.0
    helm.sh/chart: muster-0.14.0
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    # This weight runs the hook before the hooks of a parent chart.
    helm.sh/hook-weight: "-1000"
    revision: "1"
    hasKeys: "true"
    authServer: "true"
    cluster: store of the mesh acme
    impersonate: "true"
    name: muster
    replicas: "1"
    roles: muster-view,cluster-admin
    rollingUpdate: "true"
---
# Source: muster/templates/tests/ready.yaml
# `helm test` asks the agent through its Service whether it is ready.
apiVersion: v1
kind: Pod
metadata:
  name: muster-test
  namespace: "muster"
  # This pod must not have the labels of the agent, or the agent's Services would send connections here.
  labels:
    app.kubernetes.io/name: muster-test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: test
      image: "muster:0.14.0"
      imagePullPolicy: IfNotPresent
      command:
        - node
        - -e
        - |-
          fetch(process.argv[1]).then(async (answer) => {
            console.log(await answer.text());
            process.exitCode = answer.ok ? 0 : 1;
          });
        - http://muster:9090/readyz
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        readOnlyRootFilesystem: true
      resources:
        limits:
          memory: 128Mi
        requests:
          cpu: 10m
          memory: 64Mi

