#!/usr/bin/env bash
# A real one-node Kubernetes (kubelet, containerd, runc, kube-proxy, CoreDNS) in namespaces of its own. Run it inside of laptop.sh.
#   node.sh up NAME [FLAG...]   starts the node and prints its address; the flags are for its API server
#   node.sh import NAME ARCHIVE gives it an image beside those in $LAB/images
#   node.sh tag NAME IMAGE NEW  gives an image a further name
#   node.sh down NAME
# Its kubeconfig and logs are in $LAB/nodes/NAME. It changes no setting of this machine, and its cgroup lies below the caller's.
# It has no load balancer (write the node's address into the status of the Service), and nothing enforces a NetworkPolicy.
set -euo pipefail

[[ ${1:-} =~ ^(up|import|tag|down|init|remove-cgroups)$ && ${2:-} =~ ^[a-z][a-z0-9]{0,9}$ ]] || {
  echo "usage: $0 up NAME [FLAG...] | import NAME ARCHIVE | tag NAME IMAGE NEW | down NAME" >&2
  exit 2
}
self=$(realpath "$0") verb=$1 name=$2 api_server_flags=("${@:3}")
folder=${LAB:?run this inside of laptop.sh}/nodes/$name
export PATH=$LAB_TOOLS/usr/bin:$LAB_TOOLS/usr/sbin:$LAB_TOOLS/conda/bin:$PATH
export KUBECONFIG=$folder/kubeconfig KUBECACHEDIR=$folder/cache

await() {
  local deadline=$((SECONDS + 300))
  until "$@" &>/dev/null; do
    if ((SECONDS > deadline)); then
      echo "$name: gave up on: $*" >&2
      tail -n 20 "$folder"/*.log >&2
      exit 1
    fi
    sleep 0.5
  done
}

up() {
  mkdir -p "$LAB/nodes"
  mkdir "$folder" "$folder"/{var,var/lib,var/log,cni}
  cd "$folder"
  # mkdir is atomic, so nodes may start at once.
  local number=1
  until mkdir "$LAB/address-$number" 2>/dev/null; do number=$((number + 1)); done
  address=10.77.0.$number
  echo "$address" >address
  connect
  configure
  make_cgroups
  (
    while read -r group; do echo "$BASHPID" >"$group/cgroup.procs"; done <cgroups
    exec setsid env -i LAB="$LAB" LAB_TOOLS="$LAB_TOOLS" PATH="$PATH" HOME="$folder" ip netns exec "$name" \
      unshare --mount --pid --cgroup --uts --ipc --fork --kill-child --mount-proc "$self" init "$name" "${api_server_flags[@]}"
  ) </dev/null &>init.log &
  echo $! >pid
  await kubectl wait --for=condition=Ready "node/$name" --timeout=20s
  await kubectl get serviceaccount default
  echo "$address"
}

connect() {
  ip netns add "$name"
  ip link add "v$name" up master lan type veth peer eth0 netns "$name"
  printf '%s\n' 'link set lo up' 'link set eth0 up' "address add $address/24 dev eth0" | ip -n "$name" -batch -
  # Pods leave with the node's address. Not CNI's ipMasq, which needs iptables.
  ip netns exec "$name" nft 'add table ip out; add chain ip out nat_ { type nat hook postrouting priority 101; }
    add rule ip out nat_ ip saddr 10.244.0.0/24 oifname eth0 masquerade'
}

certificate() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$1.key" -out "$1.crt" "${@:2}" 2>/dev/null
}

configure() {
  certificate ca -subj "/CN=$name"
  # One certificate serves every component, as server and as administrator.
  certificate all -subj /O=system:masters/CN=admin -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE \
    -addext "subjectAltName=IP:$address,IP:10.96.0.1,DNS:kubernetes.default.svc,DNS:api.prod-$name.example.com,DNS:api.prod-ap.example.com"
  cat >kubeconfig <<END
apiVersion: v1
kind: Config
current-context: $name
contexts: [{name: $name, context: {cluster: $name, user: $name}}]
clusters: [{name: $name, cluster: {server: "https://$address:6443", certificate-authority: $folder/ca.crt}}]
users: [{name: $name, user: {client-certificate: $folder/all.crt, client-key: $folder/all.key}}]
END
  cat >cni/pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "ptp",
  "ipam": {"type": "host-local", "subnet": "10.244.0.0/24", "routes": [{"dst": "10.0.0.0/8"}]}}]}
END
  # Without CAP_SYS_RESOURCE no OOM score can be lowered, so containerd, kubelet and kube-proxy are told not to ask.
  cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "registry.example.com/busybox:1"
restrict_oom_score_adj = true
cni = { bin_dir = "$LAB_TOOLS/usr/lib/cni", conf_dir = "$folder/cni" }
END
  # The kubelet sees the disk and memory of this machine, so eviction and image collection are off.
  cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {x509: {clientCAFile: $folder/ca.crt}}
clusterDNS: [$address]
clusterDomain: cluster.local
resolvConf: ""
oomScoreAdj: 0
failSwapOn: false
protectKernelDefaults: true
makeIPTablesUtilChains: false
evictionHard: {memory.available: "0%"}
imageGCHighThresholdPercent: 100
volumePluginDir: /var/lib/volume-plugins
# Changed Secrets reach pods after this time instead of a minute.
syncFrequency: 10s
END
  # Many clusters cache for 30 s, so that the name of a headless Service lags behind its pods.
  cat >Corefile <<END
cluster.local {
  kubernetes {
    kubeconfig $KUBECONFIG $name
    ttl 30
  }
  cache 30
}
. {
  hosts $LAB/hosts {
    reload 1s
  }
}
END
}

# A cgroup below the caller's in each hierarchy, so that the caller's limits still hold. It becomes the root that the node sees.
make_cgroups() {
  local kind path group file
  while IFS=: read -r _ kind path; do
    kind=${kind#name=}
    group=/sys/fs/cgroup/${kind:-unified}${path%/}/muster-$(basename "$LAB")-$name
    mkdir "$group"
    echo "$group" >>cgroups
    # A new cpuset has no CPUs and takes no process.
    [[ $kind != cpuset ]] || for file in cpus mems; do cat "$group/../cpuset.$file" >"$group/cpuset.$file"; done
    # A cgroup weighs as much as one process. This is about what its daemons would weigh without it.
    [[ $kind != cpu ]] || echo 6144 >"$group/cpu.shares"
  done </proc/self/cgroup
}

# Process 1 of the node. All its processes and mounts end with it.
init() {
  [[ $$ == 1 ]] || exit 2
  cd "$folder"
  address=$(<address)
  hostname "$name"
  confine
  start containerd --config containerd.toml
  start etcd --data-dir /run/etcd
  start kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address "$address" --service-cluster-ip-range 10.96.0.0/24 \
    --tls-cert-file all.crt --tls-private-key-file all.key --client-ca-file ca.crt --authorization-mode RBAC \
    --kubelet-client-certificate all.crt --kubelet-client-key all.key --kubelet-preferred-address-types InternalIP \
    --service-account-issuer https://kubernetes.default.svc --service-account-key-file all.crt \
    --service-account-signing-key-file all.key "${api_server_flags[@]}"
  await ctr version
  for image in "$LAB"/images/*.tar; do ctr -n k8s.io images import --no-unpack "$image"; done
  await kubectl get --raw /readyz
  local common=(--kubeconfig kubeconfig --leader-elect=false --secure-port 0)
  start kube-controller-manager "${common[@]}" --root-ca-file ca.crt --service-account-private-key-file all.key \
    --flex-volume-plugin-dir /var/lib/volume-plugins
  start kube-scheduler "${common[@]}"
  start kubelet --config kubelet.yaml --kubeconfig kubeconfig --node-ip "$address"
  # By default kube-proxy resizes the conntrack table of the whole machine.
  start kube-proxy --kubeconfig kubeconfig --proxy-mode nftables --cluster-cidr 10.244.0.0/24 --oom-score-adj 0 \
    --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
  start coredns
  wait
}

# Collecting garbage less often saves CPU time.
start() { GOGC=300 "$@" &>"$1.log" & }

confine() {
  local kind part pair file
  # /run/containerd, /var/lib/kubelet, /var/lib/cni and /var/log are partly hard-coded.
  mount -t tmpfs run /run
  ln -s /run var/run
  mount --bind var /var
  mount --bind /dev/null /dev/kmsg
  mount -t tmpfs cgroup /sys/fs/cgroup
  for kind in cpu cpuacct cpuset memory devices freezer blkio pids; do mount --mkdir -t cgroup -o "$kind" cgroup "/sys/fs/cgroup/$kind"; done
  mount --mkdir -t cgroup -o none,name=systemd cgroup /sys/fs/cgroup/systemd
  # The kubelet sets sysctls of the whole machine. Here they are read-only, and plain files show it the values that it wants.
  for part in vm kernel fs; do mount --bind -o ro "/proc/sys/$part" "/proc/sys/$part"; done
  for pair in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    file=$(mktemp -p /run)
    echo "${pair#*=}" >"$file"
    mount --bind "$file" "/proc/sys/${pair%=*}"
  done
  # Only after unshare has made it private, so no mount reaches this machine.
  mount --make-rshared /
}

import() {
  nsenter --mount --target "$(<"$folder/pid")" ctr -n k8s.io images import --no-unpack "$1"
}

tag() {
  nsenter --mount --target "$(<"$folder/pid")" ctr -n k8s.io images tag --force "$1" "$2"
}

down() {
  [[ -d $folder ]] || return 0
  kill -KILL "$(<"$folder/pid")" || true
  remove-cgroups
  ip link delete "v$name"
  ip netns delete "$name"
  rm -rf --one-file-system "$folder"
}

# Succeeds when all processes of the node have ended.
remove-cgroups() {
  local group
  while read -r group; do [[ ! -d $group ]] || await find "$group" -type d -delete; done <"$folder/cgroups"
}

"$verb" "${@:3}"
