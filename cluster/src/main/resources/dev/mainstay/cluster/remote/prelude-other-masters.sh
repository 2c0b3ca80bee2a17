# Checks from this host whether other masters are still running.
# Needs: etcd-state
# Fails with status 6 if this host finds that one of the given masters is still running. The arguments are pairs of NAME ADDRESS. A master
# counts as running if its etcd responds, even without a leader, or if any of a master's ports accepts a connection. The given address and
# those in /etc/hosts are probed. All probes run in parallel, so unreachable masters take two seconds in total.
others_or_die() {
  local name address port alive
  alive=$(
    while [ $# -gt 1 ]; do
      name=${1%%.*}
      {
        answer=$(timeout 3 etcdctl --endpoints "https://$1:2379" --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/server.crt \
          --key /etc/kubernetes/pki/etcd/server.key --dial-timeout 2s --command-timeout 2s endpoint status -w json 2> /dev/null | number_of revision) || true
        [ -z "$answer" ] || echo "$name etcd is running at revision $answer"
      } &
      for address in $({ echo "$2"; awk -v name="$1" '{sub(/#.*/, "")} $1 != "::1" {for (i = 2; i <= NF; i++) if ($i == name) print $1}' /etc/hosts; } | sort -u); do
        # A firewall that does not know this host leaves only 6443 and 10256 open.
        for port in 2379 2380 6443 10250 10256; do
          { ! timeout 2 bash -c ': > "/dev/tcp/$0/$1"' "$address" $port 2> /dev/null || echo "$name port $port is open"; } &
        done
      done
      shift 2
    done | sort -u | awk '
      {name = $1; sub(/^[^ ]* /, "")}
      name == last {line = line ", " $0; next}
      last != "" {print line "),"}
      {last = name; line = name " (" $0}
      END {if (last != "") print line ")"}' | paste -sd ' '
  )
  [ -z "$alive" ] || fail master-still-running "some masters are unreachable from the control machine, but this host can still reach them: $alive" 6
}
