# Helm 4 takes a post-renderer only as a plugin. Helm 3 takes the script beside this file.
# This plugin keeps Helm 3 from loading its own, so on a machine with both versions, give each its own HELM_PLUGINS folder.
# `helm plugin install` only links to this folder. If the folder moves, as when you switch Node.js with nvm, delete the link
# $(helm env HELM_PLUGINS)/helm, and install the plugin again.
apiVersion: v1
type: postrenderer/v1
name: muster
version: 1.0.0
runtime: subprocess
runtimeConfig: { platformCommand: [{ command: "${HELM_PLUGIN_DIR}/run" }] }
