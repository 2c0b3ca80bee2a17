# Steers connections to the Service "kubernetes", whose address is $service. They still go to port 6443 of a master, so NetworkPolicies
# see what they see with kube-proxy.
# Needs: failover/proxy-view
# Sends new connections to the addresses in the arguments. Without arguments, it leaves them to kube-proxy.
steer_to() {
  local family address rules='' remaining=$# table=''
  family=$(family_of "$service")
  # A map from nft 1.1.2 or later would crash older versions, such as kube-proxy's.
  for address; do
    [ "$family" = ip ] || address="[$address]"
    rules+="$family daddr $service tcp dport 443 numgen random mod $((remaining--)) 0 dnat to $address:6443; "
  done
  # kube-proxy has the priority -100. The host's own connections have the source address of the route to the Service, so they need another.
  [ $# = 0 ] || table="table $family mainstay-api-failover {
    chain prerouting { type nat hook prerouting priority -110; $rules }
    chain output { type nat hook output priority -110; $rules }
    chain postrouting { type nat hook postrouting priority 110; ct original $family daddr $service fib saddr type local masquerade; }
  }"
  nft -f - <<< "table $family mainstay-api-failover; delete table $family mainstay-api-failover; $table"
}
# Resets the connections to the master with the address $1. Without its conntrack entry, a connection's next packet goes to a healthy
# master, which resets it. A watch sends no packet, so its socket is closed too.
reset_connections() {
  local client ports namespaces namespace
  conntrack -D -p tcp -d "$service" -r "$1" 2> /dev/null |
    awk '$4 == "ESTABLISHED" {client = substr($5, 5); ports[client] = ports[client] " or sport = :" substr($7, 7)}
      END {for (client in ports) print client, substr(ports[client], 5)}' |
    while read -r client ports; do
      namespaces=$(grep -hsF "\"address\":\"$client/" /var/lib/cni/results/* | grep -o '/run/netns/[a-z0-9-]*' | sort -u)
      for namespace in ${namespaces:-/proc/self/ns/net}; do
        nsenter --net="$namespace" ss -tK "src [$client] and dst [$service] and ( $ports )" > /dev/null 2>&1
      done
    done
}
