# Keeps the WireGuard tunnel under flannel's VXLAN running. With the argument "load", it only configures what exists, once.
# Needs: network/wireguard/mtu network/wireguard/peers network/wireguard/routes
set -o pipefail

# A routing rule and a filter each keep clear text off the network, because other programs may delete one of them.
route_packets() {
  local network family status=0
  for network in $networks; do
    find_family "$network"
    ip "$family" route replace unreachable default metric 4096 table $wireguard_table proto kernel || status=1
    if [ "$mode" = standby ]; then
      delete_traffic_rules "$family"
      add_rule "$family" "$probe_rule" || status=1
    else
      add_rule "$family" "$vxlan_rule" || status=1
      add_rule "$family" "from $network to $network suppress_prefixlength $((${network#*/} - 1)) $pod_route_rule" &&
        add_rule "$family" "from $network to $network $pod_drop_rule" || status=1
      delete_rule "$family" "$probe_rule"
    fi
    [ "$family" = -4 ] || forget_ipv6_routes || status=1
  done
  return $status
}
# These chains come after those of other firewalls, so a recorded packet has passed them all.
filter_packets() {
  local sets='' input='' output=''
  case $mode in
    standby)
      sets='set heard-ip { typeof ip saddr; flags dynamic, timeout; timeout 10m; size 65535; }
        set heard-ip6 { typeof ip6 saddr; flags dynamic, timeout; timeout 10m; size 65535; }'
      input="udp dport 8472 iifname \"$wireguard\" update @heard-ip { ip saddr }
        udp dport 8472 iifname \"$wireguard\" update @heard-ip6 { ip6 saddr }"
      ;;
    send) ;;
    *) input="udp dport 8472 iifname != \"$wireguard\" drop" output="udp dport 8472 oifname != \"$wireguard\" drop" ;;
  esac
  timeout 20 nft -f - << EOF
table inet mainstay-wireguard
delete table inet mainstay-wireguard
table inet mainstay-wireguard {
  $sets
  chain input {
    type filter hook input priority 300;
    $input
  }
  chain output {
    type filter hook output priority 300;
    $output
  }
}
EOF
}
# A running tunnel still has the key that somebody has deleted.
create_key() {
  local key
  [ ! -s /etc/mainstay/wireguard.key ] || return 0
  key=$(wg show $wireguard private-key 2> /dev/null) && [ "$key" != '(none)' ] || key=$(wg genkey) || return
  (umask 077 && remember wireguard.key "$key")
}
# The keepalive makes a node that has restarted begin its handshakes immediately.
print_configuration() {
  printf '[Interface]\nPrivateKey = %s\nListenPort = %s\n' "$(< /etc/mainstay/wireguard.key)" $wireguard_port
  [ ! -f $wireguard_peers ] || awk -v own="$(wg pubkey < /etc/mainstay/wireguard.key)" -v port=$wireguard_port '
    NR == 1 || NF < 3 || $2 == own {next}
    {print "[Peer]\nPublicKey = " $2 "\nPersistentKeepalive = 25\nEndpoint = " ($3 ~ /:/ ? "[" $3 "]" : $3) ":" port}
    {for (i = 3; i <= NF; i++) print "AllowedIPs = " $i}' $wireguard_peers
}
connect_peers() {
  local network family
  [ -e /sys/class/net/$wireguard ] || return
  # Without its list, a running tunnel keeps its peers.
  [ ! -f $wireguard_peers ] && [ -n "$(wg show $wireguard peers)" ] || print_configuration | wg syncconf $wireguard /dev/stdin || return
  # Even the loose reverse path filter drops all packets on an interface without an address.
  ip address replace 127.74.47.1/32 dev $wireguard scope host && ip link set $wireguard up || return
  for network in $networks; do
    find_family "$network"
    ip "$family" route replace default dev $wireguard table $wireguard_table proto kernel || return
  done
}
load() (
  flock -w 30 5 || die "another process has been configuring the WireGuard tunnel for 30 seconds"
  # The filter needs no settings, so it is loaded even without them.
  networks=''
  # shellcheck source=/dev/null
  . /etc/mainstay/wireguard.env || true
  read_wireguard_mode
  lower_mtus || true
  # The senders' addresses have routes through another interface. udev may reset this after the interface has appeared.
  filter=/proc/sys/net/ipv4/conf/$wireguard/rp_filter
  [ ! -e $filter ] || [ "$(< $filter)" = 2 ] || echo 2 > $filter
  wanted="$mode $networks $([ ! -f $wireguard_peers ] || sha256sum < $wireguard_peers)"
  [ -s /etc/mainstay/wireguard.key ] && [ -f $wireguard_state.loaded ] && [ "$wanted" = "$(< $wireguard_state.loaded)" ] &&
    is_wireguard_intact && exit 0
  rm -f $wireguard_state.{loaded,listed}
  status=0
  route_packets || status=1
  filter_packets || status=1
  create_key && [ -n "$networks" ] && connect_peers && [ $status = 0 ] || exit 1
  list_wireguard > $wireguard_state.listed
  echo "$wanted" > $wireguard_state.loaded
) 5>> $wireguard_state.lock

create_interface() {
  [ ! -e /sys/class/net/$wireguard ] || return 0
  ! ip link add $wireguard type wireguard 2> /dev/null || return 0
  LOG_LEVEL=error "$wireguard_programs/wireguard-go" --foreground $wireguard &
  until [ -S /run/wireguard/$wireguard.sock ] && wg show $wireguard > /dev/null 2>&1; do
    kill -0 $! 2> /dev/null || return 0
    sleep 0.02
  done
}
# This host may have missed a change while it was off. Every join, move and removal also changes flannel's forwarding entries.
entries='' next_query=0
follow_cluster() {
  local now list
  [ -f /etc/kubernetes/kubelet.conf ] || return 0
  now=$(ip -f bridge neigh show nud all | awk '$3 ~ /^flannel/ {print | "sort"}')
  [ "$now" != "$entries" ] || [ $SECONDS -ge $next_query ] || return 0
  entries=$now next_query=$((SECONDS + 10))
  list=$(timeout 5 kubectl --kubeconfig /etc/kubernetes/kubelet.conf -n kube-system get configmap mainstay-wireguard \
    -o 'jsonpath={.data.peers}' 2> /dev/null) || return 0
  next_query=$((SECONDS + 300))
  store_peers "$list" newer && load
}
# Ends early when wireguard-go exits, and when flannel has started, so that the first pods get the lower MTU.
pause() {
  local tick
  if [ -e /run/flannel/subnet.env ]; then
    sleep 5 &
    wait -n
    return
  fi
  for ((tick = 0; tick < 10; tick++)); do [ -e /run/flannel/subnet.env ] || sleep 0.5; done
}

mkdir -p /run/mainstay
[ "${1:-}" != load ] || { load; exit; }
set +e
while true; do
  create_interface
  load
  follow_cluster
  pause
done
