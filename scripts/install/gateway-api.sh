#!/usr/bin/env bash
# gateway-api.sh: downloads the Go module of the Gateway API, and prints the folder with its standard CRDs. It needs Go 1.27.
set -euo pipefail

module=sigs.k8s.io/gateway-api@v1.5.1
go mod download "$module" >&2
echo "$(go env GOMODCACHE)/$module/config/crd/standard"
