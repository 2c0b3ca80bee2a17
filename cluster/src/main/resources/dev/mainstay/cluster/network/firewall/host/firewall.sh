# Keeps the firewall rules loaded. With the argument "load", it loads them once.
# Needs: network/firewall/table
set -o pipefail
flannel_networks='@FLANNEL_NETWORKS@'

named_nodes() {
  local hosts=/var/lib/mainstay/hosts
  [ -s $hosts ] || hosts=/etc/hosts
  awk '/^# BEGIN mainstay /, /^# END mainstay / {if (NF == 3) {print $1; found = 1}} END {exit !found}' $hosts
}
# flannel learns of nodes that joined or moved while this one was off, and of second addresses.
flannel_peers() {
  local network family tunnel
  for network in $flannel_networks; do
    if [[ $network = *:* ]]; then family=-6 tunnel=flannel-v6.1; else family=-4 tunnel=flannel.1; fi
    if [ -e /proc/sys/net/ipv4/conf/$tunnel ]; then
      # A forwarding entry is obsolete if no neighbor has its hardware address.
      { ip $family neigh show dev $tunnel nud permanent; echo; ip -f bridge neigh show dev $tunnel nud all; } |
        awk '!NF {forwarding = 1} !forwarding {used[$3]} forwarding && $2 == "lladdr" && $3 in used {print $1}'
    else
      ip $family route show root "$network" | awk '$2 == "via" {print $3}'
    fi
  done
}
print_rules() {
  local peers=/etc/mainstay/firewall-peers subnets=0
  [ ! -e /etc/mainstay/firewall-ipv6-subnets ] || subnets=1
  { named_nodes && { flannel_peers; [ ! -f $peers ] || cat $peers; }; } | awk -v subnets=$subnets '
    function add(set, element) {print "add element inet mainstay-firewall " set " { " element " }"}
    NR == FNR {print; next}
    !/^[0-9a-f.:]+$/ || seen[$0]++ {next}
    !/:/ {add("nodes-ip", $0); next}
    {add("nodes-ip6", $0); if (subnets) add("subnets", $0 "/64")}' /etc/mainstay/firewall.nft -
}
load() (
  flock -w 30 5 || die "another process has been loading the firewall rules for 30 seconds"
  rules=$(print_rules) || die "the firewall rules or the addresses of the nodes cannot be read"
  if [ -f $firewall_state.loaded ] && [ "$rules" = "$(< $firewall_state.loaded)" ]; then
    difference=$(firewall_difference)
    [ -n "$difference" ] || exit 0
    echo "Loading the firewall rules again, because they are $difference."
  fi
  rm -f $firewall_state.{loaded,listed}
  printf '%s\n' "$rules" | timeout 20 nft -f - || exit
  list_firewall > $firewall_state.listed && printf '%s\n' "$rules" > $firewall_state.loaded
) 5>> $firewall_state.lock

mkdir -p /run/mainstay
[ "${1:-}" != load ] || { load; exit; }
while sleep 5; do load || true; done
