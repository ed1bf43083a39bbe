# The documented fields of a ClusterProfile, and the rules that matter to somebody who writes them
# (https://github.com/kubernetes-sigs/cluster-inventory-api). Unknown fields are an error with fieldValidation=Strict.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: clusterprofiles.multicluster.x-k8s.io
  annotations:
    # Groups below k8s.io need one.
    api-approved.kubernetes.io: unapproved, for a test
spec:
  group: multicluster.x-k8s.io
  names: { kind: ClusterProfile, listKind: ClusterProfileList, plural: clusterprofiles, singular: clusterprofile }
  scope: Namespaced
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: { status: {} }
      schema: &schema
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [clusterManager]
              properties:
                displayName: { type: string }
                clusterManager:
                  type: object
                  required: [name]
                  properties: { name: { type: string, minLength: 1, maxLength: 63 } }
                  x-kubernetes-validations: [{ rule: self == oldSelf, message: ClusterManager is immutable }]
            status:
              type: object
              properties:
                version: { type: object, properties: { kubernetes: { type: string } } }
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type: { type: string, maxLength: 316 }
                      status: { type: string, enum: ['True', 'False', Unknown] }
                      reason: { type: string, minLength: 1, pattern: '^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$' }
                      message: { type: string, maxLength: 32768 }
                      lastTransitionTime: { type: string, format: date-time }
                      observedGeneration: { type: integer, format: int64, minimum: 0 }
                properties:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    required: [name, value]
                    properties:
                      name: { type: string, minLength: 1, maxLength: 253 }
                      value: { type: string, minLength: 1, maxLength: 1024 }
                      lastObservedTime: { type: string, format: date-time }
                accessProviders:
                  type: array
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    required: [name, cluster]
                    properties:
                      name: { type: string, minLength: 1, maxLength: 253 }
                      cluster:
                        type: object
                        required: [server]
                        properties:
                          server: { type: string, maxLength: 2048 }
                          certificate-authority-data: { type: string, format: byte }
                          tls-server-name: { type: string }
                          insecure-skip-tls-verify: { type: boolean }
                          proxy-url: { type: string }
                          disable-compression: { type: boolean }
                          extensions:
                            type: array
                            x-kubernetes-list-type: map
                            x-kubernetes-list-map-keys: [name]
                            items:
                              type: object
                              required: [name, extension]
                              properties:
                                name: { type: string }
                                extension: { type: object, x-kubernetes-preserve-unknown-fields: true }
    - { name: v1alpha2, served: true, storage: false, subresources: { status: {} }, schema: *schema }
