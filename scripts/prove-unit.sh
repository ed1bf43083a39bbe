#!/usr/bin/env bash
# Installs the npm package and the unit in a copy of this machine that ends with this script, and runs unit-steps.sh there under a
# real systemd. Needs root, systemd, dbus, iproute2, npm, a kernel with cgroup v2, and a build in dist/.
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
    timeout 300 env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin bash -euo pipefail -c "$1"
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

cp docs/install/host.md scripts/unit-steps.sh "/proc/$(pgrep -P "$machine")/root/run"
inside 'cd /run && bash unit-steps.sh'
