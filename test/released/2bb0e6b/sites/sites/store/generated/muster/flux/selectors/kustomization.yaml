# Kustomize adds `commonLabels` to the selectors of Muster's Services, but not to the pods of a HelmRelease. This takes them out
# again. List it under `transformers`, because a component runs before the labels are added (docs/install/helm-flux-argo.md).
resources: [transformer.yaml]
