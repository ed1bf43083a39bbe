apiVersion: v2
name: muster
description: The agent of this cluster in a mesh of Muster, which lists all Kubernetes clusters of an organisation.
type: application
version: 0.15.0
# The tag of the image, unless kubernetes.image.tag names another one.
appVersion: 0.15.0
