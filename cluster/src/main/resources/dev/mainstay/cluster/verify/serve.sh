# Starts an echo server in pod $2 of namespace $1, and prints the pod's process ID and nameserver.
# The other arguments are the pod's addresses.
# Needs: test-pods
pid=$(process_of_pod "$1" "$2")
mkdir -p /run/mainstay
config=$(mktemp /run/mainstay/verify.XXXXXX)
trap 'rm -f "$config"' EXIT
test_server_config 'status 200 content-type text/plain lf-string <%[req.hdr(echo)]>' "${@:3}" > "$config"
# In the pod's PID namespace, the server exits together with the pod.
nsenter -t "$pid" -n -p "$tools/bin/haproxy" -D -f "$config" < /dev/null >&2
echo "pid $pid"
grep '^nameserver ' "/proc/$pid/root/etc/resolv.conf" || true
