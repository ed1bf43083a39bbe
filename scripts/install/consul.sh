#!/usr/bin/env bash
# consul.sh: installs Consul from conda-forge, for `npm run bench -- service`. It keeps Consul in a cache
# folder, and prints the folder of the program.
set -euo pipefail

package=consul=1.7.3

# Its name says what is in it, so a new version gets a folder of its own.
folder=${XDG_CACHE_HOME:-$HOME/.cache}/muster/$package
if [[ ! -x $folder/bin/consul ]]; then
  if ! command -v micromamba >/dev/null; then
    echo "Install micromamba (https://mamba.readthedocs.io), or put consul on the PATH." >&2
    exit 1
  fi
  rm -rf "$folder"
  micromamba create --yes --quiet --prefix "$folder" --override-channels --channel conda-forge "$package" >&2
fi
echo "$folder/bin"
