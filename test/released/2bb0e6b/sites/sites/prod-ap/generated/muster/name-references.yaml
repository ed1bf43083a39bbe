# The references that Kustomize does not know by itself, and must change for a namePrefix or nameSuffix.
nameReference:
  - kind: ServiceAccount
    version: v1
    fieldSpecs:
      - kind: Secret
        path: metadata/annotations/kubernetes.io\/service-account.name
  - kind: Secret
    version: v1
    fieldSpecs:
      - group: apps
        path: spec/template/metadata/annotations/muster.internal\/state-secret
  - kind: Service
    version: v1
    fieldSpecs:
      - group: apps
        path: spec/template/metadata/annotations/muster.internal\/siblings-service
