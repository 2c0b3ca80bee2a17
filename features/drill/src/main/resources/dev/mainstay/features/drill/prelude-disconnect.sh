# Builds the nftables rules of the fault node-down. They leave only SSH from outside the cluster, and traffic within this host.
local_interfaces=(lo cni0 'veth*' 'cali*' 'lxc*' cilium_host cilium_net)
# Prints the rule "$1 { ELEMENTS } $2" for the lines of its input, or nothing if there are none.
rule_for_each() {
  local elements
  elements=$(sort -u | paste -sd,)
  [ -z "$elements" ] || echo "$1 { $elements } $2"
}
# Prints rules that drop packets whose field $1 (saddr or daddr) is one of the lines of $2.
drop_addresses() {
  grep -v : <<< "$2" | rule_for_each "ip $1" drop
  grep : <<< "$2" | rule_for_each "ip6 $1" drop
}
# Prints "LOCAL PEER" for each connection to the ports $1.
connections_to() {
  local port
  for port in $1; do ss -Htn state established "sport = :$port"; done |
    awk '{print $3, $4}' | sed -E 's/:[0-9]+( |$)/\1/g; s/[][]|::ffff:|%[^ ]*//g'
}
# Fails if the control machine connects from a node. $1: the SSH ports. $2: the addresses of the nodes, one per line.
require_outside_client() {
  local clients=${SSH_CONNECTION:-}
  clients=${clients%% *}
  # sudo removes that variable.
  [ -n "$clients" ] || clients=$(connections_to "$1" | cut -d' ' -f2)
  grep -qvxF "$2" <<< "$clients" || die "Mainstay connects to this host from a node, so it would be disconnected too; no fault was injected"
}
# The rules for IP packets, with the same arguments.
ip_rules() {
  cat << EOF
table inet mainstay-drill {
  chain inbound {
    type filter hook prerouting priority -500;
    $(printf 'iifname "%s" accept\n' "${local_interfaces[@]}")
    $(drop_addresses saddr "$2")
    $(rule_for_each 'tcp dport' accept <<< "$1")
    # Nodes also solicit from their link-local addresses, and the reply would come from this node's address.
    $(ip -6 neigh | grep -wF "$2" | sed -n 's/.* lladdr \([0-9a-f:]\{17\}\) .*/\1/p' | rule_for_each 'icmpv6 type nd-neighbor-solicit ether saddr' drop)
    icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert, nd-router-advert } accept
    drop
  }
  chain outbound {
    type filter hook postrouting priority 500;
    $(printf 'oifname "%s" accept\n' "${local_interfaces[@]}")
    $(drop_addresses daddr "$2")
    $(rule_for_each 'tcp sport' accept <<< "$1")
    # The kernel's neighbor discovery has no owner, unlike a load balancer's.
    meta skuid >= 0 drop
    icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
    drop
  }
}
EOF
}
# The rules for ARP and for eBPF programs, which bypass the IP hooks. The arguments are the same. The egress hook needs Linux 5.16.
link_rules() {
  local device pattern rules number=0
  rules=$(
    drop_addresses daddr "$2"
    { echo "$2"; connections_to "$1" | cut -d' ' -f1; } | grep -v : | rule_for_each 'arp saddr ip' accept
  )
  echo 'table netdev mainstay-drill {'
  for device in $(ip -o link show up | awk -F '[:@] ?' '/link\/ether/ {print $2}'); do
    for pattern in "${local_interfaces[@]}"; do
      # shellcheck disable=SC2053 # It is a pattern.
      [[ $device != $pattern ]] || continue 2
    done
    printf 'chain link%d {\ntype filter hook egress device "%s" priority 0;\n%s\nether type arp drop\n}\n' $((number++)) "$device" "$rules"
  done
  echo '}'
}
