# Responds to HTTP requests with status $3, in the network namespace of pod $2 in namespace $1. $4: the address to listen on.
# Needs: drill/nodedown/session
pid=$(process_of_pod "$1" "$2")
mkdir -p /run/mainstay
config=$(mktemp /run/mainstay/drill-web.XXXXXX)
test_server_config "status $3" "$4" > "$config"
# HAProxy reads only regular files.
exec 3< "$config"
rm "$config"
while_connected nsenter -t "$pid" -n "$tools/bin/haproxy" -db -f /dev/fd/3
