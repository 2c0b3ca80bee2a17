# Adapts the host after the address of a node has changed.
# Needs: addresses files node
# The addresses that nodes no longer have, one per line.
stale=/var/lib/mainstay/stale-addresses
# Closes connections to and from addresses that nodes no longer have; TCP itself would wait for minutes.
close_stale() {
  [ -s $stale ] || return 0
  local filter before left own
  # Skip addresses that this host has now. If two hosts swapped addresses, the SSH connection of this script uses one of them.
  filter=$(sort -u $stale | grep -vxF "$(local_addresses)") || return 0
  filter="( $(printf '%s\n' "$filter" | sed 's/.*:.*/[&]/; s/.*/src & or dst &/' | paste -sd ' ' | sed 's/ src/ or src/g') )"
  before=$(connections "$filter")
  [ -n "$before" ] || return 0
  ss -tK "$filter" > /dev/null 2>&1 || true
  left=$(connections "$filter" | grep -xF "$before") || return 0
  # This kernel cannot close connections (no CONFIG_INET_DIAG_DESTROY), so restart the processes that own them.
  systemctl try-restart mainstay-proxy.service
  echo "the local proxy was restarted to drop its stale connections, because this kernel cannot close connections directly"
  # Restart etcd only if the host no longer has etcd's own address, so that the member is disconnected anyway. Otherwise the quorum may
  # depend on this member.
  own=$(printf '%s\n' "$left" | sed 's/^\[::ffff:\([0-9.]*\)\].*/\1/; t; s/^\[\([^]]*\)\].*/\1/; t; s/:.*//' | sort -u | grep -xF -f $stale) || return 0
  if [ -n "$own" ] && [ -f /etc/kubernetes/manifests/etcd.yaml ]; then
    static_containers etcd | xargs -r crictl stop -t 2 > /dev/null
    echo "etcd was restarted too, because the host no longer has the IP address that etcd was using"
  fi
}
# Sets the kubelet's --node-ip flag to the new address $1, if kubeadm or the host's owner has set that flag.
use_node_ip() {
  local flags
  # Behind NAT, the host does not have the node's address, and the kubelet keeps its local one.
  is_local "$1" || return 0
  for flags in /var/lib/kubelet/kubeadm-flags.env /etc/default/kubelet; do
    grep -qsE -- '--node-ip=[0-9a-fA-F.:]+' $flags || continue
    cp -p $flags $flags.mainstay-new
    sed -E "s/--node-ip=[0-9a-fA-F.:]+/--node-ip=$1/" $flags > $flags.mainstay-new
    if cmp -s $flags $flags.mainstay-new; then
      rm -f $flags.mainstay-new
    else
      drop_lost_node_ip $flags.mainstay-new
      replace_file $flags
    fi
  done
}
# The kubelet rejects a second address that the host has lost. Removes a lost or deprecated one from --node-ip in the file $1.
# With dual-stack pods, it removes the whole flag, so that ipv6.sh finds both addresses.
drop_lost_node_ip() {
  local second
  second=$(sed -nE 's/^[^#]*--node-ip=[0-9a-fA-F.:]+,([0-9a-fA-F.:]+).*/\1/p' "$1" | tail -n 1)
  [ -n "$second" ] && [ -z "$(ip -o address show to "$second" -deprecated)" ] || return 0
  if grep -qs 'ipv6.sh dual-stack' /etc/systemd/system/kubelet.service.d/10-kubeadm.conf; then
    sed -i -E 's/--node-ip=[0-9a-fA-F.:,]+ ?//' "$1"
  else
    sed -i -E 's/(--node-ip=[0-9a-fA-F.:]+),[0-9a-fA-F.:]+/\1/' "$1"
  fi
}

# Whether the Node $1 has its new address $2 by now. $3: the kubectl to use. With a cloud provider, the kubelet sets the addresses of its
# Node only if there are none, and the controller updates them only every five minutes. Outdated ones are therefore removed.
has_moved_to() {
  ! has_node_address "$@" || return 0
  [ ! -e /etc/mainstay/node-ip.sh ] ||
    [ -z "$("$3" --request-timeout 3s get node "$1" -o 'jsonpath={.status.addresses}' 2> /dev/null | grep -vF "\"$2\"")" ] ||
    remove_node_addresses "$1" "$3" > /dev/null 2>&1 || true
  return 1
}
# "kubectl patch" would first read the status subresource, which a kubelet may only write. $1: the Node. $2: the kubectl to use.
remove_node_addresses() {
  "$2" --request-timeout 3s get node "$1" -o json |
    kubectl patch --local -f - --type merge -p '{"status": {"addresses": null}}' -o json |
    "$2" --request-timeout 3s replace --raw "/api/v1/nodes/$1/status" -f -
}
