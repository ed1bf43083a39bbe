#!/usr/bin/env bash
# import-haproxy.sh NODE: gives a node Debian's haproxy of the same version, as a stand-in for the image in examples/failover.
set -euo pipefail
cd "$(dirname "$0")/../../.."
work=$(mktemp -d -p "$LAB")
trap 'rm -rf "$work"' EXIT

storage() { buildah --root "$work/storage" --runroot "$work/runroot" --storage-driver vfs "$@"; }
name=$(grep -o 'docker.io/.*' examples/failover/proxy.yaml)
programs=$(scripts/install/haproxy.sh "${name##*:}")
cp -R "${programs%/bin}" "$work/root"
# Like the real image, it has the system's CAs.
install -D /etc/ssl/certs/ca-certificates.crt "$work/root/usr/lib/ssl/certs/ca-certificates.crt"
container=$(storage from --quiet "docker-archive:$LAB/images/busybox.tar")
storage copy --quiet "$container" "$work/root" /
storage config --stop-signal SIGUSR1 "$container"
storage commit --quiet --format docker "$container" "docker-archive:$work/haproxy.tar:$name"
test/cluster/lab/node.sh import "$1" "$work/haproxy.tar"
