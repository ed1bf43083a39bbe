#!/usr/bin/env bash
# kubernetes-clients.sh: installs the Kubernetes clients of Python and Node.js, which the tests of `muster proxy` run. It needs
# Python 3.15 with pip, and npm. It keeps them in a cache folder and prints that: `node_modules`, and `python-VERSION` for PYTHONPATH.
set -euo pipefail

# The first release that reads tls-server-name, and a recent one.
python_versions=(28.1.0 36.0.3)
node_version=1.4.0

# Its name says what is in it, so a new version gets a folder of its own. Some packages are compiled for one version of Python.
python=$(python3 -c 'import sys; print(sys.implementation.cache_tag)')
folder=${XDG_CACHE_HOME:-$HOME/.cache}/muster/clients_$python=$(IFS=_ && echo "${python_versions[*]}")_node=$node_version
if [[ ! -e $folder/complete ]]; then
  rm -rf "$folder"
  mkdir -p "$folder"
  for version in "${python_versions[@]}"; do
    python3 -m pip install --quiet --no-warn-conflicts --target "$folder/python-$version" "kubernetes==$version" >&2
  done
  npm install --no-save --no-audit --no-fund --ignore-scripts --prefix "$folder" "@kubernetes/client-node@$node_version" >&2
  touch "$folder/complete"
fi
echo "$folder"
