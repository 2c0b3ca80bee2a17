# Checks this master's API server and etcd member.
# Prints the status that this master's proxy reports for its own API server: 200 (ready), 404 (draining) or 503 (down). Prints nothing if
# the proxy does not monitor an API server.
relay() {
  { exec 7<> /dev/tcp/127.0.0.1/7444; } 2> /dev/null || return 0
  # Send the request in one write. Otherwise the second line waits 40 ms for the peer to acknowledge the first.
  printf %s $'GET / HTTP/1.0\r\n\r\n' >&7
  local version="" status=""
  read -r -t 2 version status _ <&7 || true
  exec 7>&-
  echo "$status"
}
# Whether this master's API server is ready. The proxy already knows, and a request with kubectl would take half a second. A 404 is checked
# with kubectl anyway, because it may only mean that the API server responds slowly or rejects anonymous requests. That request
# has a long timeout, because an overloaded master is still ready. The proxy reports a frozen API server as 503.
api_serves() {
  case $(relay) in
    200) ;;
    '' | 404) [ "$(timeout 15 kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://127.0.0.1:6443 --request-timeout 10s get --raw /readyz 2> /dev/null)" = ok ] ;;
    *) return 1 ;;
  esac
}
# Prints the response of this host's etcd to a GET of $1 on its metrics port, which is very cheap. Prints nothing if etcd does not respond.
etcd_says() {
  { exec 7<> /dev/tcp/127.0.0.1/2381; } 2> /dev/null || return 0
  (trap '' PIPE; printf %s "GET $1 HTTP/1.0"$'\r\n\r\n' >&7; timeout 2 cat <&7) 2> /dev/null || true
  exec 7>&-
}
