# Takes the fault of a drill out of this host again, and prints "healed" the moment that it is gone; where there is none it
# changes nothing and prints nothing. Run again where it failed: each part looks at what is left, and the fault is forgotten
# last. $1: "timer" where the host's own timer runs it.
# Needs: drill/filters nodes/hooks units
folder=/run/mainstay/drill
mkdir -p /run/mainstay
# a fault that is only being put in would be left there half
exec 9> /run/mainstay/drill.lock
flock -w 20 9 || die "a fault is being injected right now: /run/mainstay/drill.lock is held" 75
[ -e $folder/fault ] || exit 0
# whoever is to be told may be gone
tell_healed() { (echo healed) 2> /dev/null || true; }
case $(cat $folder/fault) in
  master-down)
    systemctl start mainstay-proxy.service kubelet.service
    tell_healed
    ;;
  master-black-hole)
    for filter in $(packet_filters); do
      for chain in INPUT OUTPUT FORWARD; do
        $filter -w 5 -D $chain -j MAINSTAY-DRILL-$chain 2> /dev/null || true
      done
      # one that says nothing, because others hold its lock, proves nothing
      rules=$($filter -w 5 -S)
      case $rules in *"-j MAINSTAY-DRILL-"*) die "the firewall still drops packets; see '$filter -S'" ;; esac
    done
    after_network_is_back
    tell_healed
    for filter in $(packet_filters); do
      for chain in INPUT OUTPUT FORWARD; do
        $filter -w 5 -F MAINSTAY-DRILL-$chain 2> /dev/null || true
        $filter -w 5 -X MAINSTAY-DRILL-$chain 2> /dev/null || true
      done
      rules=$($filter -w 5 -S)
      case $rules in *MAINSTAY-DRILL*) die "the firewall still has chains from a drill; see '$filter -S'" ;; esac
    done
    ;;
  node-down)
    tables=$(nft list tables)
    sed -n 's/^table .* mainstay-drill$/delete &/p' <<< "$tables" | nft -f -
    after_network_is_back
    tell_healed
    ;;
  master-frozen)
    # one that kubelet has replaced meanwhile runs
    for pid in $(cat $folder/pids); do
      [ "$(cat "/proc/$pid/comm" 2> /dev/null)" != kube-apiserver ] || kill -CONT "$pid"
    done
    tell_healed
    ;;
  *) tell_healed ;;
esac
# before its script goes: without it, it would fail for ever. Its own run ends by itself
[ "${1:-}" = timer ] || stop_units mainstay-drill-heal.timer mainstay-drill-heal.service
rm -rf $folder
