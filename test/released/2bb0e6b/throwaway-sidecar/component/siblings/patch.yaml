# Lets the agents of your pods call each other, by the name of the Service in service.yaml. It is a component of its
# own, because a kustomization may patch all Services, and mean only the load balancer.
spec:
  template:
    spec:
      initContainers:
        - name: muster
          env:
            - { name: MUSTER_SIBLINGS, value: muster-agent-pods }
