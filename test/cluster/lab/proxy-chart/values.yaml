deploymentLabels: {}
# The path of oauth2-proxy on the node, and any image that has glibc's loader for it.
program: /usr/bin/oauth2-proxy
image: registry.example.com/debian:12
banner: first
