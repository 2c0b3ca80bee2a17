# Follows the health checks of the local proxy.
# Prints "NAME ADDRESS STATE" for each server of the backend $1 that has a health check. STATE is up or down. A draining server is up.
checked_servers() {
  socat -t 2 - UNIX-CONNECT:/run/mainstay-proxy/admin.sock <<< "show servers state $1" 2> /dev/null |
    awk -v backend="$1" '$2 == backend && $5 != "-" && $14 != 0 {print $4, $5, $6 ? "up" : "down"}'
}
# The proxy logs each change to the socket of the service $1. A message only ends the wait, so its sender need not be trusted.
listen_to_proxy() { exec {proxy_log}< <(socat -u "UNIX-RECV:/run/mainstay-$1.sock,unlink-early,mode=666" - | grep -aoE --line-buffered ' is (UP|DOWN)'); }
# Waits for a change, for at most $1 seconds.
wait_for_proxy() {
  read -r -t "$1" -u "$proxy_log" _ || [ $? -gt 128 ] || die "cannot receive the log of the local proxy"
  read -r -t 0.005 -d '' -u "$proxy_log" _ || true
}
# Prints the nftables family of the address $1.
family_of() { if [[ $1 = *:* ]]; then echo ip6; else echo ip; fi; }
