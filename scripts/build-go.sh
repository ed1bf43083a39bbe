#!/usr/bin/env bash
# build-go.sh tailscale: builds tailscaled, tailscale and a control server for tests, from the Go module proxy. It keeps them in a cache folder,
# and prints it. It needs Go 1.27, and the first time takes some minutes.
set -euo pipefail
cd "$(dirname "$0")/.."

case ${1:-} in
  tailscale)
    source=test/tools/sign-in/tailnet.go module=tailscale.com version=v1.102.5
    packages=(tailscale.com/cmd/tailscaled tailscale.com/cmd/tailscale)
    ;;
  *)
    echo 'Give the programs: tailscale.' >&2
    exit 2
    ;;
esac
program=$(basename "$source" .go)
folder=${XDG_CACHE_HOME:-$HOME/.cache}/muster/$1-$version-$(sha256sum "$source" | cut -c1-12)
if [[ ! -x $folder/$program ]]; then
  build=$(mktemp -d)
  trap 'chmod -R u+w "$build" && rm -rf "$build"' EXIT
  cp "$source" "$build"
  mkdir -p "$folder"
  cd "$build"
  export GOFLAGS=-mod=mod
  go mod init "$program" >&2
  go get "$module@$version" >&2
  # The last one is looked for above, so an interrupted build begins again.
  for package in "${packages[@]}" .; do
    go build -o "$folder/" "$package" >&2
  done
fi
echo "$folder"
