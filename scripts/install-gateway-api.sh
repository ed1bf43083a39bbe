#!/usr/bin/env bash
# install-gateway-api.sh: downloads the Go module of the Gateway API, and prints the folder with its standard CRDs.
set -euo pipefail

module=sigs.k8s.io/gateway-api@v1.5.1
PATH=$("$(dirname "$0")/install-go.sh"):$PATH
go mod download "$module" >&2
echo "$(go env GOMODCACHE)/$module/config/crd/standard"
