# The routing rules that send flannel's packets into the tunnel.
# Needs: network/wireguard/state
# systemd-networkd deletes the rules and routes of other programs, unless they have the protocol "kernel".
# ip knows UDP by its name only if the host has /etc/protocols.
vxlan_rule="priority 47 iif lo ipproto 17 dport 8472 table $wireguard_table protocol kernel"
probe_rule="priority 48 oif $wireguard table $wireguard_table protocol kernel"
# Without flannel's route to a node, the packets for its pods would follow the default route in clear text.
pod_route_rule="priority 32740 table main protocol kernel" pod_drop_rule="priority 32741 blackhole protocol kernel"
# Adds the rule $2 for the IP family $1.
# shellcheck disable=SC2086  # words
add_rule() {
  local error
  error=$(ip "$1" rule add $2 2>&1) || [[ $error = *'File exists'* ]] || { echo "$error" >&2; return 1; }
}
# shellcheck disable=SC2086  # words
delete_rule() { ip "$1" rule del $2 2> /dev/null || true; }
delete_traffic_rules() {
  local rule
  for rule in "$vxlan_rule" "$pod_drop_rule" "$pod_route_rule"; do delete_rule "$1" "$rule"; done
}
# Sets $family for the network $1.
find_family() { if [[ $1 = *:* ]]; then family=-6; else family=-4; fi; }
# Before Linux 6.8, VXLAN keeps its IPv6 route when a rule changes. Deleting an address makes the kernel look it up again.
forget_ipv6_routes() { ip -6 address replace fe80::7447/128 dev lo && ip -6 address del fe80::7447/128 dev lo; }
