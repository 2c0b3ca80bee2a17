# The locks for maintenance that a master starts by itself. They are released when the script exits.
# Needs: clients node
# Whether an operation has left this node in a state that maintenance must not touch.
is_interrupted() {
  [ -e /run/mainstay/drill/fault ] || [ -e /var/lib/mainstay/etcd-restore/hold ] ||
    grep -qsE ' (stopped|swapped|started)$' /var/lib/mainstay/etcd-restore/state || compgen -G '/var/lib/mainstay/retired/*.yaml' > /dev/null
}
# Whether a command holds the cluster lock.
is_cluster_locked() { [ -e /run/mainstay/run.lock ] && ! flock -n -s /run/mainstay/run.lock true; }
# Takes the cluster lock on this master, or fails immediately. Commands take it on every master, so that excludes them. They wait for
# an owner that starts with "automatic". $1: the name of the maintenance.
take_cluster_lock() {
  mkdir -p /run/mainstay
  exec 9>> /run/mainstay/run.lock
  flock -w 1 9 || return 1
  echo "automatic $1 on $(identity node)" > /run/mainstay/run.owner
}
# Takes the lock in etcd that lets one master at a time do maintenance. It needs a quorum, and expires 30 s after its holder has failed.
# $1: the timeout in seconds.
take_etcd_lock() {
  local key held
  # etcdctl prints the key once it holds the lock, and keeps the lock until it is terminated.
  exec {held}< <(
    exec etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/server.crt --key /etc/kubernetes/pki/etcd/server.key \
      --endpoints https://127.0.0.1:2379 lock --ttl 30 /mainstay/maintenance 2> /dev/null 8>&- 9>&-
  )
  etcd_lock_holder=$!
  trap 'kill $etcd_lock_holder 2> /dev/null || true' EXIT
  read -r -t "$1" -u $held key && return 0
  kill $etcd_lock_holder 2> /dev/null || true
  return 1
}
# Prints the host name of each etcd member except this one. Fails if etcd does not respond.
other_members() {
  local members own
  members=$(etcdctl_here member list --command-timeout 3s -w fields 2> /dev/null) || return 1
  own=$(sed -n 's/^ *- --name=//p' /etc/kubernetes/manifests/etcd.yaml)
  sed -n 's|^"ClientURL" : "https://\(.*\):2379"$|\1|p' <<< "$members" | grep -vxF "$own" || true
}
# Prints "healthy", "unhealthy" or "unreachable" for the master with host name $1. Its proxy reports whether its API server is ready.
state_of_master() {
  local answer
  # shellcheck disable=SC2016  # the inner shell expands it
  answer=$(timeout 3 bash -c 'exec 3<> "/dev/tcp/$1/7444" && printf "GET / HTTP/1.0\r\n\r\n" >&3 && head -n 1 <&3' - "$1" 2>&1) || true
  case $answer in
    'HTTP/'*' 200 '*) if etcdctl_at "https://$1:2379" endpoint health --command-timeout 3s > /dev/null 2>&1; then echo healthy; else echo unhealthy; fi ;;
    'HTTP/'* | *refused*) echo unhealthy ;;
    *) echo unreachable ;;
  esac
}
