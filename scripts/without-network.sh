#!/usr/bin/env bash
# Runs a command in a network namespace that no packet can leave, and fails if one tried to. A DNS query counts too.
# It needs root, iproute2 and nftables.
#
# Usage: scripts/without-network.sh COMMAND...
set -euo pipefail

if [[ ${1:-} != --inside ]]; then
  exec unshare --net "$0" --inside "${@:?Name a command.}"
fi
shift

# Without a route, the kernel would refuse a packet before nftables sees its destination. The other end of the link stays down, so
# Node.js does not list its addresses.
ip -batch - <<'END'
link set lo up
link add outside up type veth peer name unplugged
address add 192.0.2.1/24 dev outside
address add 2001:db8::1/64 dev outside nodad
route add 0.0.0.0/0 dev outside
route add ::/0 dev outside
route add throw 127.0.0.0/8
END
nft --file - <<'END'
table inet guard {
  set ipv4 { type ipv4_addr . inet_service; flags dynamic; counter; }
  set ipv6 { type ipv6_addr . inet_service; flags dynamic; counter; }
  chain refuse {
    meta l4proto { tcp, udp } add @ipv4 { ip daddr . th dport }
    meta l4proto { tcp, udp } add @ipv6 { ip6 daddr . th dport }
    meta l4proto tcp reject with tcp reset
    drop
  }
  chain output {
    type filter hook output priority filter;
    # The machine's resolver may be on loopback.
    udp dport 53 goto refuse
    # A command that has removed this loopback address may still try it.
    oif outside ip6 daddr ::1 reject with tcp reset
    oif outside goto refuse
  }
}
END

status=0
npm_config_update_notifier=false "$@" || status=$?
rules=$(nft list table inet guard)
tried=$(grep -Eo '[0-9a-f.:]+ \. [0-9]+ counter packets [0-9]+' <<<"$rules") || exit "$status"
printf '\nPackets tried to leave this machine. Port 53 means that a name was looked up. See "Write tests" in CONTRIBUTING.md.\n' >&2
sed 's/ \. / port /; s/ counter packets/, packets:/' <<<"$tried" >&2
exit 1
