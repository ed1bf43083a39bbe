# shellcheck shell=bash
# The steps that prove-unit.sh runs in its copy of the machine, beside the npm package and docs/install/host.md.
set -euo pipefail
[[ -e /etc/systemd/system/proof.target ]] || { echo 'Run prove-unit.sh instead.' >&2 && exit 2; }
trap '(($? == 0)) || { echo "unit: failed: $BASH_COMMAND" && journalctl --no-pager -o cat -u muster; }' EXIT

# Prints the guide's shell block that contains a text.
block() { awk -v RS='```' -v text="$1" 'sub(/^sh\n/, "") && index($0, text) { print; found = 1 } END { exit !found }' host.md; }
follow() {
  local commands
  commands=$(block "$1")
  eval "$commands"
}
# The steps run as root already. Like the real sudo, this drops the caller's variables.
sudo() { env -i PATH="$PATH" "$@"; }
logs() { timeout 30 grep -qm1 "$1" < <(journalctl -f -n all -o cat -u muster); }
property() { systemctl show --property "$1" --value muster; }

systemctl start dbus
export npm_config_prefix=/usr/local
npm install --global --offline --no-audit ./muster-mesh-*.tgz >/dev/null
muster init acme >/dev/null
muster invite prod-eu --host 127.0.0.1 >muster.yaml
follow systemd-sysusers
# This machine has no API server. A shell would strip the quotes of the JSON, and run `touch`.
block MUSTER_OVERRIDES_FILE | grep -v MUSTER_API_ >/etc/muster/muster.env
cat >>/etc/muster/muster.env <<'END'
MUSTER_ANNOTATIONS={"owner":"Team A"}
NOTE=never touch /tmp/executed
END
follow 'enable --now'
[[ ! -e /tmp/executed && $(muster describe prod-eu) == *'Team A'* ]]
echo "unit: the agent runs, and doctor reads muster.env as systemd does"
[[ -z $(ss --no-header --listening --tcp 'sport = 8080') ]]
echo "unit: it leaves port 8080 free"

echo 'cluster: {labels: {role: primary}}' >overrides.yaml
follow overrides.new
muster wait --for 'members>=1' --selector role=primary --timeout 30s
echo "unit: it takes a label from the overrides file"

muster invite prod-eu --host 127.0.0.1 >muster.yaml
follow new.yaml
logs GOSSIP_CERTIFICATE_RELOADED
echo "unit: it uses a renewed certificate"

# It starts while the API server is down.
cluster="{name: none, cluster: {server: \"http://127.0.0.1:1\"}}"
context="{name: none, context: {cluster: none}}"
echo "{current-context: none, clusters: [$cluster], contexts: [$context]}" >/etc/muster/auth-server.kubeconfig
echo "users: []" >/etc/muster/users.yaml
chgrp muster /etc/muster/{auth-server.kubeconfig,users.yaml}
cat >>/etc/muster/muster.env <<<"MUSTER_AUTH_USERS_FILE=/etc/muster/users.yaml
MUSTER_AUTH_KUBECONFIG=/etc/muster/auth-server.kubeconfig"
systemctl restart muster
logs authAddress
echo "unit: it runs the auth server"

systemctl reload muster
systemctl stop muster
[[ $(systemctl show --property Result --value muster) == success ]]
echo "unit: it stops"

# From here on, the agent has to find its own address, and the machine has only loopback.
rm -r /etc/muster/muster.env /var/lib/muster
unset MUSTER_HTTP
echo '{nodeId: late, gossip: {bind: "0.0.0.0:7946", insecure: true, bootstrapPeers: ["192.0.2.1:7947"]}}' >/etc/muster/muster.yaml
status=0
timeout 30 muster up /etc/muster/muster.yaml || status=$?
((status == 2))
echo "unit: without the unit, a missing address is exit code 2"

echo MUSTER_LOG_LEVEL=loud >/etc/muster/muster.env
timeout 30 systemctl start --wait muster || true
[[ "$(property ActiveState) $(property ExecMainStatus) $(property NRestarts)" == 'failed 2 0' ]]
echo "unit: a bad configuration neither waits nor restarts"

rm /etc/muster/muster.env
systemctl start muster
logs 'waiting for the network'
systemctl reload muster
ip link add lan up type veth peer name switch
ip link set switch up
ip address add 192.0.2.1/24 dev lan
systemd-run --quiet muster agent --node-id early --gossip-insecure --gossip-bind 192.0.2.1:7947 --http-bind 127.0.0.1:0
muster wait --http 127.0.0.1:8080 --for 'healthy>=2' --timeout 60s
echo "unit: it joins once there is a network, and its default port is 8080"
