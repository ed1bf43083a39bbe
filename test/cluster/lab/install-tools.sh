#!/usr/bin/env bash
# Puts containerd, runc, the CNI plugins, CoreDNS, Prometheus and oauth2-proxy into a cache folder, and prints it.
# Debian's packages are unpacked, not installed, so this machine gets no service and no socket.
set -euo pipefail

coredns=coredns=1.8.4
# Debian's build cannot discover pods.
prometheus=prometheus=2.34.0
proxy=oauth2-proxy=7.15.1
folder=${XDG_CACHE_HOME:-$HOME/.cache}/muster/containerd_${coredns}_${prometheus}_$proxy
# These three come last, so an interrupted installation begins again.
if [[ ! -x $folder/conda/bin/coredns || ! -x $folder/conda/bin/prometheus || ! -x $folder/conda/bin/oauth2-proxy ]]; then
  rm -rf "$folder"
  mkdir -p "$folder"
  cd "$folder"
  apt-get -qq -o Acquire::Retries=3 -o APT::Sandbox::User=root download containerd runc containernetworking-plugins >&2
  for package in *.deb; do dpkg -x "$package" . && rm "$package"; done
  micromamba create --yes --quiet --prefix "$folder/conda" --override-channels --channel conda-forge "$coredns" "$prometheus" "$proxy" >&2
fi
echo "$folder"
