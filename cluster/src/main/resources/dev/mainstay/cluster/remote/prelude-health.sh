# Checks this master's API server and etcd member.
# What this master's proxy says of its own apiserver: 200 ready, 404 draining, 503 dead; nothing where it watches none.
relay() {
  { exec 7<> /dev/tcp/127.0.0.1/7444; } 2> /dev/null || return 0
  # whole, or the second line waits 40 ms for the other side to acknowledge the first
  printf %s $'GET / HTTP/1.0\r\n\r\n' >&7
  local version="" status=""
  read -r -t 2 version status _ <&7 || true
  exec 7>&-
  echo "$status"
}
# Whether this master's apiserver is ready. Its proxy knows, and a question of our own would cost half a second; but 404 may mean
# no more than that it answers late, or tells strangers nothing.
api_serves() {
  case $(relay) in
    200) ;;
    '' | 404) [ "$(timeout 5 kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://127.0.0.1:6443 --request-timeout 3s get --raw /readyz 2> /dev/null)" = ok ] ;;
    *) return 1 ;;
  esac
}
# One line "cut-off ID ID...": the id of this host's etcd member and those of the members that it does not reach, dead ones among
# them; nothing where it reaches all. etcd asks each of them by itself, and says every five seconds in its log whom it does not
# reach, from half a minute after it began. Its connections say nothing: TCP holds one in a black hole for a quarter of an hour.
cut_off_members() {
  local log lost
  log=$(ls -t /var/log/pods/kube-system_etcd-*/etcd/*.log 2> /dev/null | head -n 1)
  [ -n "$log" ] || return 0
  lost=$(tail -qc 200000 "$log" | awk -v since="$(date -u -d '12 seconds ago' +%FT%T)" '
    /prober detected unhealthy status/ && match($0, /"ts":"[^"]*"/) && substr($0, RSTART + 6, 19) >= since &&
      match($0, /"remote-peer-id":"[0-9a-f]*"/) {print substr($0, RSTART + 18, RLENGTH - 19)}' | sort -u | paste -sd ' ')
  [ -n "$lost" ] || return 0
  etcd_says /metrics | awk -F'"' -v lost="$lost" '/^etcd_server_id[{]/ {print "cut-off " $2 " " lost; exit}'
}
# What this host's etcd answers to a GET of $1 on its port for metrics, which costs next to nothing; nothing where it is silent.
etcd_says() {
  { exec 7<> /dev/tcp/127.0.0.1/2381; } 2> /dev/null || return 0
  (trap '' PIPE; printf %s "GET $1 HTTP/1.0"$'\r\n\r\n' >&7; timeout 2 cat <&7) 2> /dev/null || true
  exec 7>&-
}
