# Lets this host's etcd member reach living members again that it has given up, and waits until it does. A connection attempt that
# times out after newer connections stand marks a peer inactive for good (etcd 3.6, server/etcdserver/api/rafthttp/peer_status.go),
# and a member with an inactive peer refuses every join: "unhealthy cluster". Closing its peer connections makes it try anew.
# Arguments: the full names of members that leave, and may stay lost.
# Needs: clients health
[ -f /etc/kubernetes/manifests/etcd.yaml ] || exit 0
leaving=$*
# The names of members that are marked inactive and accept connections all the same.
given_up() {
  local id url name port
  etcd_says /metrics | sed -n 's/^etcd_network_active_peers{.*Remote="\([0-9a-f]*\)"} 0$/\1/p' | while read -r id; do
    url=$(etcdctl_here member list -w simple 2> /dev/null | awk -F', ' -v id="$id" '$1 == id {print $4}')
    url=${url#*://}
    name=${url%:*} port=${url##*:}
    [ -n "$name" ] || continue # a member that is gone
    case " $leaving " in *" $name "*) continue ;; esac
    if timeout 1 bash -c ': < "/dev/tcp/$0/$1"' "$name" "$port" 2> /dev/null; then echo "$name"; fi
  done
}
for try in 1 2 3 4 5 6 7 8 9 10; do
  lost=$(given_up)
  [ -n "$lost" ] || exit 0
  [ "$try" = 1 ] && echo "etcd had lost its connection to ${lost//$'\n'/, }"
  if [ $((try % 5)) = 1 ]; then
    ss -K dport = 2380 > /dev/null 2>&1 || true
    ss -K sport = 2380 > /dev/null 2>&1 || true
  fi
  sleep 1
done
fail etcd-peer-inactive "etcd on this master has marked its running peer ${lost//$'\n'/, } as inactive, and rejects joins until it is restarted" 75
