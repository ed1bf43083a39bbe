#!/usr/bin/env bash
# kubernetes.sh: installs etcd, the programs of Kubernetes, and Helm, from conda-forge. It keeps them in a
# cache folder, does nothing if KUBEBUILDER_ASSETS has them all, and prints the folder of the programs.
# kubernetes.sh helm3: the same for Helm 3 alone, which needs a folder of its own.
# kubernetes.sh old-kubectl: the same for the kubectl of the oldest Kubernetes that runs the sidecar.
# To use your own Helm 3 or kubectl 1.29, point HELM3_ASSETS or OLD_KUBECTL_ASSETS at its folder.
set -euo pipefail

packages=(etcd=3.4.16 kubernetes-client=1.34.3 kubernetes-helm=4.2.0 kubernetes-server=1.34.3)
programs=(etcd kube-apiserver kube-controller-manager kube-proxy kube-scheduler kubelet kubectl helm)
variable=KUBEBUILDER_ASSETS
if [[ ${1:-} == helm3 ]]; then
  packages=(kubernetes-helm=3.19.0)
  programs=(helm)
  variable=HELM3_ASSETS
elif [[ ${1:-} == old-kubectl ]]; then
  packages=(kubernetes-client=1.29.4)
  programs=(kubectl)
  variable=OLD_KUBECTL_ASSETS
fi

has_all() {
  for program in "${programs[@]}"; do
    [[ -x $1/$program ]] || return 1
  done
}

if [[ -n ${!variable:-} ]] && has_all "${!variable}"; then
  echo "${!variable}"
  exit
fi

# Its name says what is in it, so a new version gets a folder of its own.
folder=${XDG_CACHE_HOME:-$HOME/.cache}/muster/$(IFS=_ && echo "${packages[*]}")
if ! has_all "$folder/bin"; then
  if ! command -v micromamba >/dev/null; then
    echo "Install micromamba (https://mamba.readthedocs.io), or put ${programs[*]} in a folder and set $variable to it." >&2
    exit 1
  fi
  rm -rf "$folder"
  micromamba create --yes --quiet --prefix "$folder" --override-channels --channel conda-forge "${packages[@]}" >&2
fi
echo "$folder/bin"
