# Leaves out the load balancer, for a cluster that only dials out. List it after the component in the folder above.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: Service, labelSelector: muster.internal/inbound }
    patch: |
      apiVersion: v1
      kind: Service
      metadata: { name: muster-agent }
      $patch: delete
