# Responds to HTTP requests with status $3, in the network namespace of pod $2 in namespace $1. $4: the address to listen on.
# Needs: drill/nodedown/session
pid=$(process_of_pod "$1" "$2")
mkdir -p /run/mainstay
config=$(mktemp /run/mainstay/drill-web.XXXXXX)
cat > "$config" << EOF
global
  maxconn 100
  nbthread 1
  uid 65535
  gid 65535
frontend web
  mode http
  timeout client 5s
  bind $4:8080
  http-request return status $3
EOF
# HAProxy reads only regular files.
exec 3< "$config"
rm "$config"
while_connected nsenter -t "$pid" -n "$tools/bin/haproxy" -db -f /dev/fd/3
