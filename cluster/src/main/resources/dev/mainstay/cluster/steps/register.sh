# Gives the cluster this node's Node again where it has none, as after a restore of etcd to a time before the node joined
# or a kubectl delete node: kubelet registers itself once only, when it begins. The new Node has another range of
# addresses for pods, as it has after a restore to a time at which it had another: then its pods are made anew. Ends when the
# API has what kubelet says of the pods here, not what the backup said.
# $1: the node's full name. $2: its role. $3: taints-of-file where the cluster file says which taints it has. $4: those taints, with commas.
# Needs: clients failures files nodes/repair/setup pods step-lock
one_at_a_time
[ -s /etc/kubernetes/kubelet.conf ] || { echo "no node"; exit 0; }
# absent, or the node's ranges of addresses and the first of them, which may be empty; fails where the API does not tell
look() {
  ranges=$(as_node get node "$1" -o 'jsonpath={.spec.podCIDRs[*]}' 2> /run/mainstay/register.log) && range=${ranges%% *} && return 0
  grep -q NotFound /run/mainstay/register.log || return 1
  range=absent
}
# Whether pods here have addresses outside $ranges.
pods_are_elsewhere() {
  local gateway last
  [ -n "$range" ] || return 1
  for gateway in $(pod_gateways); do
    # The gateway is the first address of its range, as in 10.244.1.1/24 and fd00:10:244:1::1/64.
    case $gateway in
      *:*) gateway=${gateway/1\//\/} ;;
      *) last=${gateway##*.} gateway=${gateway%.*}.$((${last%/*} - 1))/${last#*/} ;;
    esac
    [[ " $ranges " = *" $gateway "* ]] || return 0
  done
  return 1
}
deadline=$((SECONDS + 90))
# a Node that has just registered gets its range a moment later
until look "$1" && { [ -n "$range" ] || [ ! -f /run/flannel/subnet.env ]; }; do
  [ $SECONDS -lt $deadline ] || die "cannot get the Node $1 from the API: $(tail -n 1 /run/mainstay/register.log)"
  sleep 0.5
done
# Whether other nodes send to an address that this one no longer has, or to the interface of a machine that it replaced: a restore
# to a time before brings them back.
flannel_is_elsewhere() {
  local ip=public-ip mac=backend-data device=flannel.1 says is
  is=$(cat /etc/mainstay/address 2> /dev/null) || return 1
  case $is in *:*) ip=public-ipv6 mac=backend-v6-data device=flannel-v6.1 ;; esac
  says=$(as_node get node "$1" -o "jsonpath={.metadata.annotations.flannel\.alpha\.coreos\.com/$ip} {.metadata.annotations.flannel\.alpha\.coreos\.com/$mac}" 2> /dev/null) || return 1
  [[ $says = [0-9a-f]* ]] || return 1 # flannel has not said it yet
  [ "${says%% *}" != "$is" ] || ! grep -qiF "$(ip -o link show dev $device 2> /dev/null | sed 's|.* link/ether \([^ ]*\).*|\1|')" <<< "$says"
}
# Node $1's flannel. Others take notice of its new range only where its interface has another address than before, which flannel keeps
# on the Node.
restart_flannel() {
  local pod at=flannel.alpha.coreos.com
  as_node annotate node "$1" $at/backend-data- $at/backend-v6-data- > /dev/null 2>&1 || true
  for pod in $(crictl pods -q --namespace kube-flannel); do crictl rmp -f "$pod" > /dev/null 2>&1 || true; done
  ip link del flannel.1 2> /dev/null || true
  ip link del flannel-v6.1 2> /dev/null || true
}
# What kubeadm marks masters with. Where the label is, the taints are as somebody wanted them.
mark_master() {
  local marked
  [ "$1" = master ] || return 0
  marked=$(kubectl_here --request-timeout 10s get nodes --field-selector "metadata.name=$2" -l node-role.kubernetes.io/control-plane -o name)
  [ -z "$marked" ] || return 0
  [ "$3" = taints-of-file ] || kubectl_here taint node "$2" --overwrite node-role.kubernetes.io/control-plane:NoSchedule > /dev/null
  kubectl_here label node "$2" --overwrite node.kubernetes.io/exclude-from-external-load-balancers= node-role.kubernetes.io/control-plane= > /dev/null
}
# No failure after a minute: a pod may wait for a volume for ever.
await_report() {
  local deadline=$((SECONDS + 60))
  while [ $SECONDS -lt $deadline ] && pods_are_outdated "$1"; do sleep 0.5; done
}
# one that was killed may have stopped kubelet
begun=/run/mainstay/registering
if [ "$range" != absent ] && [ ! -e $begun ] && ! pods_are_elsewhere; then
  ! flannel_is_elsewhere "$1" || restart_flannel "$1"
  mark_master "$2" "$1" "$3"
  await_report "$1"
  echo same
  exit 0
fi
touch $begun
# kubeadm wrote the taints that the worker joined with. The cluster file may have others by now.
flags=/var/lib/kubelet/kubeadm-flags.env
if [ "$2" = worker ] && [ -f $flags ]; then
  sed "s/ *--register-with-taints=[^ \"]*//; /^KUBELET_KUBEADM_ARGS=/s|\"\$|${4:+ --register-with-taints=$4}\"|" $flags > $flags.mainstay-new
  replace_file $flags
fi
systemctl stop kubelet.service
for pod in $(crictl pods -q); do
  # those in the host's own network have no other address afterwards, and among them is the control plane
  network=$(crictl inspectp -o go-template --template '{{.status.linux.namespaces.options.network}}' "$pod" 2> /dev/null) || network=
  [ "$network" != POD ] || crictl rmp -f "$pod" > /dev/null 2>&1 || true
done
ip link del cni0 2> /dev/null || true
# kubelet tries a pod again after ten seconds where its network fails, and after one where there is none yet: so ours goes until the
# new range is known. Another one in its place would take the pods.
network=/etc/cni/net.d/00-mainstay-flannel.conflist
had=$(grep -v _SUBNET= /run/flannel/subnet.env 2> /dev/null) || had=
rm -f /run/flannel/subnet.env
if [ -n "$had" ] && [ "$(find /etc/cni/net.d -name '*.conf*' -o -name '*.json')" = $network ]; then mv $network /run/mainstay/network; fi
restart_flannel "$1"
systemctl start kubelet.service
deadline=$((SECONDS + 90))
until look "$1" && [ "$range" != absent ] && { [ -n "$range" ] || [ -z "$had" ]; }; do
  [ $SECONDS -lt $deadline ] || die "the kubelet did not register $1: $(kubelet_last_lines)"
  sleep 0.5
done
if [ -n "$had" ]; then
  # as flannel writes it in a moment; the first address is the bridge's
  {
    echo "$had"
    for one in $ranges; do
      address=${one%/*}
      case $one in
        *:*) echo "FLANNEL_IPV6_SUBNET=${address}1/${one#*/}" ;;
        *) echo "FLANNEL_SUBNET=${address%.*}.$((${address##*.} + 1))/${one#*/}" ;;
      esac
    done
  } > /run/flannel/subnet.env.mainstay-new
  replace_file /run/flannel/subnet.env
fi
if [ -f /run/mainstay/network ]; then
  cp /run/mainstay/network $network.mainstay-new
  replace_file $network
  rm /run/mainstay/network
fi
rm $begun
mark_master "$2" "$1" "$3"
await_report "$1"
echo registered
