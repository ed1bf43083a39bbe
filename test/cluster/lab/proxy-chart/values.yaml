deploymentLabels: {}
# The path of oauth2-proxy on the node. It is linked statically, so any image can run it.
program: /usr/bin/oauth2-proxy
banner: first
