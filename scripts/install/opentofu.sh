#!/usr/bin/env bash
# opentofu.sh: installs OpenTofu and its provider `http` from conda-forge into a cache folder, and prints that folder.
set -euo pipefail

packages=(opentofu=1.11.5 terraform-provider-http=3.6.0)
folder=${XDG_CACHE_HOME:-$HOME/.cache}/muster/$(IFS=_ && echo "${packages[*]}")
if [[ ! -e $folder/complete ]]; then
  rm -rf "$folder"
  micromamba create --yes --quiet --prefix "$folder" --override-channels --channel conda-forge "${packages[@]}" >&2
  touch "$folder/complete"
fi
echo "$folder"
