#!/usr/bin/env bash
# Installs the npm package and the unit in a copy of this machine that ends with this script, and proves under a real systemd that the
# agent runs, reads a renewed certificate, runs the auth server beside it and stops. Needs root, systemd, iproute2, npm, a kernel with cgroup v2, and a build in dist/.
set -euo pipefail
cd "$(dirname "$0")/.."

# The second part, as the first process of namespaces of its own: it becomes systemd. Its files are an overlay in memory.
if [[ ${1:-} == boot ]]; then
  mount -t tmpfs tmpfs "$2"
  mkdir "$2"/{upper,work,root}
  mount -t overlay overlay -o "lowerdir=/,upperdir=$2/upper,workdir=$2/work" "$2/root"
  cd "$2/root"
  mount -t proc proc proc
  mount -t sysfs sysfs sys
  mount -t cgroup2 cgroup2 sys/fs/cgroup
  mount --rbind /dev dev
  mount -t tmpfs tmpfs run
  # systemd empties this folder at boot, which would take as long as the machine has files there.
  mount -t tmpfs tmpfs tmp
  ip link set lo up
  printf '[Unit]\nDescription=Nothing but the agent\n' >etc/systemd/system/proof.target
  mkdir run/old
  pivot_root . run/old
  umount -l run/old
  exec env -i container=proof PATH=/usr/local/bin:/usr/bin:/bin /lib/systemd/systemd --unit=proof.target --show-status=no
fi

work=$(mktemp -d)
unshare --mount --pid --fork --kill-child --cgroup --uts --ipc --net --propagation private "$0" boot "$work" </dev/null &
machine=$!
cleanup() {
  kill -KILL "$machine"
  wait "$machine" 2>/dev/null || true
  rmdir "$work"
}
trap cleanup EXIT
trap 'exit 130' INT TERM

# Runs a script in the machine.
inside() {
  nsenter --target "$(pgrep -P "$machine")" --all --root --wd \
    timeout 60 env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin bash -euo pipefail -c "$1"
}
for ((tries = 0; ; tries++)); do
  [[ $(inside 'systemctl is-system-running' 2>/dev/null) == running ]] && break
  ((tries < 100)) || {
    echo 'unit: systemd does not start' >&2
    exit 1
  }
  sleep 0.2
done
npm pack --silent --ignore-scripts --pack-destination "/proc/$(pgrep -P "$machine")/root/run" >/dev/null

# As docs/install/host.md says.
inside '
  trap "status=\$?; ((status == 0)) || journalctl --no-pager -o cat -u muster; exit \$status" EXIT
  logs() { timeout 30 grep -qm1 "$1" < <(journalctl -f -n all -o cat -u muster); }
  cd /run
  npm install --global --offline --no-audit --prefix /usr/local ./muster-mesh-*.tgz >/dev/null
  units=/usr/local/lib/node_modules/muster-mesh/deploy/systemd
  install -D -m 644 $units/muster.conf -t /etc/sysusers.d
  install -D -m 644 $units/muster.service -t /etc/systemd/system
  systemd-sysusers muster.conf
  muster init acme >/dev/null
  muster invite prod-eu --host 127.0.0.1 >muster.yaml
  install -D -m 640 -g muster muster.yaml /etc/muster/muster.yaml
  systemctl daemon-reload
  systemctl start muster
  muster wait --for "healthy>=1" --timeout 30s
  echo "unit: the agent runs"

  muster invite prod-eu --host 127.0.0.1 >muster.yaml
  install -m 640 -g muster muster.yaml /etc/muster/new.yaml
  mv /etc/muster/new.yaml /etc/muster/muster.yaml
  logs GOSSIP_CERTIFICATE_RELOADED
  echo "unit: it uses a renewed certificate"

  # It starts while the API server is down.
  cluster="{name: none, cluster: {server: \"http://127.0.0.1:1\"}}"
  context="{name: none, context: {cluster: none}}"
  echo "{current-context: none, clusters: [$cluster], contexts: [$context]}" >/etc/muster/auth-server.kubeconfig
  echo "users: []" >/etc/muster/users.yaml
  chgrp muster /etc/muster/{auth-server.kubeconfig,users.yaml}
  cat >/etc/muster/muster.env <<<"MUSTER_AUTH_USERS_FILE=/etc/muster/users.yaml
MUSTER_AUTH_KUBECONFIG=/etc/muster/auth-server.kubeconfig"
  systemctl restart muster
  logs authAddress
  echo "unit: it runs the auth server"

  systemctl reload muster
  systemctl stop muster
  [[ $(systemctl show --property Result --value muster) == success ]]
  echo "unit: it stops"
'
