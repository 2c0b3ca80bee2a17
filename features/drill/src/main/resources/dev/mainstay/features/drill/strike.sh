# Puts a fault into this host, and before that a timer that heals it whatever becomes of the control machine. $2: the
# fault. $3: seconds until the timer heals it. $4: the port of sshd as we know it. Standard input: the script that heals.
# For node-down, the other arguments are the addresses of all nodes.
# Prints "striking" at the moment that times are counted from.
# Needs: clients drill/disconnect drill/filters input node nodes/hooks step-lock units
take_input "$1"
# no longer than who told us to waits for the answer
one_at_a_time 20
# until the end of this: who heals waits for it
exec 9> /run/mainstay/drill.lock
flock -w 60 9 || die "a fault is being reverted on this host; no fault was injected" 75
folder=/run/mainstay/drill
[ ! -e $folder/fault ] || die "a drill is already running on this host: $(cat $folder/fault)" 75
pids=
case $2 in
  master-down) components="etcd kube-apiserver kube-controller-manager kube-scheduler" ;;
  master-frozen) components=kube-apiserver ;;
  etcd-leader) components=etcd ;;
  master-black-hole | proxy-restart) components= ;;
  node-down)
    components=
    ports=$(ssh_ports "$4")
    nodes=$(printf '%s\n' "${@:5}")
    require_outside_client "$ports" "$nodes"
    rules=$(link_rules "$ports" "$nodes")
    speakers=
    if ! nft --check -f - <<< "$rules" 2> /dev/null; then
      # This kernel cannot filter MetalLB's ARP packets. A restarted speaker announces nothing until it reaches the API.
      rules=
      speakers=$(timeout 20 crictl ps -q --label io.kubernetes.container.name=speaker --label io.kubernetes.pod.namespace=metallb-system)
    fi
    rules+=$'\n'$(ip_rules "$ports" "$nodes")
    nft --check -f - <<< "$rules" || die "nftables rejects the rules; no fault was injected"
    ;;
  *) die "no such fault: $2" 64 ;;
esac
for component in $components; do
  container=$(static_containers $component | head -n 1)
  [ -n "$container" ] || die "$component is not running on this host; no fault was injected"
  pids="$pids $(timeout 20 crictl inspect -o go-template --template '{{.info.pid}}' "$container")"
done
if [ "$2" = etcd-leader ]; then
  # the lead may have gone to another one since we were told to strike here
  status=$(etcdctl_here endpoint status --command-timeout 3s -w json) || die "etcd does not respond on this host; no fault was injected"
  [ "$(grep -o '"leader":[0-9]*' <<< "$status" | cut -d: -f2)" = "$(grep -o '"member_id":[0-9]*' <<< "$status" | cut -d: -f2)" ] ||
    fail host-changed-during-run "another member has become the etcd leader; no fault was injected"
fi
mkdir -p $folder
echo "$pids" > $folder/pids
install -m 700 "$input" $folder/heal.sh
stop_units mainstay-drill-heal.timer mainstay-drill-heal.service
systemctl reset-failed mainstay-drill-heal.timer mainstay-drill-heal.service 2> /dev/null || true
# again and again until it is healed; too seldom for systemd's limit of 5 starts in 10 s
systemd-run --quiet --unit mainstay-drill-heal --on-active "$3" --timer-property AccuracySec=100ms \
  --property Restart=on-failure --property RestartSec=5 /bin/bash $folder/heal.sh timer 8>&- 9>&-
systemctl is-active -q mainstay-drill-heal.timer || die "the timer that reverts the fault did not start; no fault was injected"
echo "$2" > $folder/fault
# what takes time and breaks nothing that is counted
case $2 in
  # nothing may start anew what ends
  master-down) systemctl stop kubelet.service ;;
  master-black-hole)
    for filter in $(packet_filters); do
      for chain in INPUT OUTPUT FORWARD; do
        $filter -w 5 -N MAINSTAY-DRILL-$chain
      done
      $filter -w 5 -A MAINSTAY-DRILL-INPUT -i lo -j RETURN
      $filter -w 5 -A MAINSTAY-DRILL-OUTPUT -o lo -j RETURN
      for port in $(ssh_ports "$4"); do
        $filter -w 5 -A MAINSTAY-DRILL-INPUT -p tcp --dport $port -j RETURN
        $filter -w 5 -A MAINSTAY-DRILL-OUTPUT -p tcp --sport $port -j RETURN
      done
      if [ $filter = ip6tables ]; then
        # by these hosts on one wire find each other, as by ARP, which no filter sees
        for type in 135 136; do
          $filter -w 5 -A MAINSTAY-DRILL-INPUT -p ipv6-icmp --icmpv6-type $type -j RETURN
          $filter -w 5 -A MAINSTAY-DRILL-OUTPUT -p ipv6-icmp --icmpv6-type $type -j RETURN
        done
      fi
      for chain in INPUT OUTPUT FORWARD; do
        $filter -w 5 -A MAINSTAY-DRILL-$chain -j DROP
      done
    done
    ;;
esac
echo striking
case $2 in
  master-down)
    kill -KILL $pids
    systemctl stop mainstay-proxy.service
    ;;
  master-black-hole)
    for chain in OUTPUT FORWARD INPUT; do
      for filter in $(packet_filters); do $filter -w 5 -I $chain -j MAINSTAY-DRILL-$chain; done
    done
    after_network_is_cut
    ;;
  node-down)
    nft -f - <<< "$rules"
    after_network_is_cut
    [ -z "$speakers" ] || timeout 20 crictl stop -t 0 $speakers > /dev/null
    ;;
  master-frozen) kill -STOP $pids ;;
  etcd-leader) kill -KILL $pids ;;
  proxy-restart) systemctl restart mainstay-proxy.service ;;
esac
