#!/usr/bin/env bash
# with-compose.sh COMMAND...: runs a command, such as bash, for which `docker compose` works on examples/compose. The engine is Podman, in
# network, mount and process namespaces of its own. Nothing has a route out, and everything ends with the command.
#
# Compose finds its images in the engine, so it neither builds nor pulls. IMAGE_ARCHIVE may name the result of an earlier
# `prove-image.sh ARCHIVE muster:latest`. Needs root, cgroup v1, micromamba, what prove-image.sh needs, and Debian's podman, runc, netavark,
# aardvark-dns, iptables and iproute2.
set -euo pipefail
self=$(realpath "$0")
scripts=$(dirname "$self")

confine() {
  local folder kind
  for folder in /run /dev/shm /etc/containers /var/lib/containers /sys/fs/cgroup; do mount --mkdir -t tmpfs engine "$folder"; done
  for kind in cpu cpuacct cpuset memory devices freezer blkio pids; do mount --mkdir -t cgroup -o "$kind" cgroup "/sys/fs/cgroup/$kind"; done
  mount --mkdir -t cgroup -o none,name=systemd cgroup /sys/fs/cgroup/systemd
  echo 'nameserver 127.0.0.1' >/run/resolv.conf
  mount --bind /run/resolv.conf /etc/resolv.conf
  ip link set lo up
}

start_engine() {
  echo '{ "default": [{ "type": "insecureAcceptAnything" }] }' >/etc/containers/policy.json
  cat >/etc/containers/containers.conf <<END
[containers]
# Podman's defaults exceed the hard limits of some machines.
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
# This is the resolver of Compose's network. Podman would add public resolvers, because the host's is on loopback.
dns_servers = ["10.89.0.1"]
log_driver = "k8s-file"
[network]
network_backend = "netavark"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
helper_binaries_dir = ["/run/bin", "/usr/lib/podman"]
END
  mkdir /run/bin
  # With netavark 1.4, a bridge takes the lowest MAC address of its ports. When a container starts or stops, the others can then lose
  # their resolver until their ARP entries expire (https://github.com/containers/netavark/pull/833).
  cat >/run/bin/netavark <<'END'
#!/bin/sh -e
/usr/lib/podman/netavark "$@"
for bridge in $(ip -brief link show type bridge | cut -d ' ' -f 1); do ip link set "$bridge" address 02:00:00:00:00:01; done
END
  chmod +x /run/bin/netavark
  podman load --quiet --input "$IMAGE_ARCHIVE"
  podman tag muster:latest docker.io/library/muster-{a,b,c}
  mkdir -p /run/busybox/{bin,tmp}
  cp "$(command -v busybox)" /run/busybox/bin
  /run/busybox/bin/busybox --install /run/busybox/bin
  tar -c -C /run/busybox . | podman import --quiet - docker.io/library/busybox:latest
  podman system service --time 0 unix:///run/engine.sock </dev/null &>/run/engine.log &
  timeout 60 sh -c 'until [ -S /run/engine.sock ]; do sleep 0.1; done' || { cat /run/engine.log && exit 1; }
  cat >/run/bin/docker <<END
#!/bin/sh
[ "\$1" = compose ] || exec podman "\$@"
shift
DOCKER_HOST=unix:///run/engine.sock DOCKER_CONFIG=/run/docker exec '$ENGINE_COMPOSE' "\$@"
END
  chmod +x /run/bin/docker
}

if [[ $$ == 1 && -n ${ENGINE_COMPOSE:-} ]]; then
  confine
  start_engine >&2
  # Not exec: process 1 has to collect orphans, which a shell does.
  PATH=/run/bin:$PATH "$@"
  exit
fi

(($# > 0)) || { echo "usage: $0 COMMAND..." >&2 && exit 2; }
[[ $EUID == 0 && -d /sys/fs/cgroup/memory ]] || { echo 'The engine needs root and cgroup v1.' >&2 && exit 1; }
command -v podman >/dev/null || { echo 'Install podman.' >&2 && exit 1; }

work=$(mktemp -d)
groups=()
finish() {
  rm -rf "$work"
  ((${#groups[@]} == 0)) || find "${groups[@]}" -type d -delete
}
trap finish EXIT

ENGINE_COMPOSE=$("$scripts/install/server.sh" docker-compose)/docker-compose
if [[ -z ${IMAGE_ARCHIVE:-} ]]; then
  IMAGE_ARCHIVE=$work/muster.tar
  "$scripts/prove-image.sh" "$IMAGE_ARCHIVE" muster:latest </dev/null >&2
fi
export ENGINE_COMPOSE IMAGE_ARCHIVE

# The engine sees a cgroup below the caller's as the root of each hierarchy, so the caller's limits hold for the containers too.
while IFS=: read -r _ kind path; do
  [[ -n $kind ]] || continue
  group=/sys/fs/cgroup/${kind#name=}${path%/}/muster-$(basename "$work")
  mkdir "$group"
  groups+=("$group")
  # A new cpuset has no CPUs and takes no process.
  [[ $kind != cpuset ]] || for file in cpus mems; do cat "$group/../cpuset.$file" >"$group/cpuset.$file"; done
  # A cgroup weighs as much as one process, but this one has three agents and the engine.
  [[ $kind != cpu ]] || echo 4096 >"$group/cpu.shares"
done </proc/self/cgroup
(
  for group in "${groups[@]}"; do echo "$BASHPID" >"$group/cgroup.procs"; done
  exec env -u http_proxy -u https_proxy -u HTTP_PROXY -u HTTPS_PROXY \
    unshare --net --mount --pid --cgroup --fork --kill-child --mount-proc "$self" "$@"
)
