# Sends requests from the network namespace of the pod "probe" in namespace $1, with that pod's token and name server.
# $2: the URL of the API. $3: the URL of the Service. $4: a DNS query, as escapes for printf.
# Prints "CHECK CLIENT EXIT_STATUS HTTP_STATUS NEW_CONNECTIONS SECONDS" after each request.
# Each client is a long-running process that sends one request per second, so a timeout does not delay the next request.
# Needs: drill/nodedown/session
export curl=$tools/libexec/curl api=$2 service=$3 query=$4 account nameserver
[ -x "$curl" ] || die "the host tools are from an earlier release and have no curl; an apply updates them"
pid=$(process_of_pod "$1" probe)
# With fs.protected_symlinks, root cannot follow the usual link to the token, which belongs to the pod's user.
account=/proc/$pid/root/var/run/secrets/kubernetes.io/serviceaccount/..data
nameserver=$(awk '$1 == "nameserver" {print $2; exit}' "/proc/$pid/root/etc/resolv.conf")

# $1: the start of each line. $2: the URL. The other arguments are for curl.
http_client() {
  # curl's standard error is unbuffered. The loop writes whole lines, so that those of different clients do not mix.
  "$curl" -q --silent --http1.1 --rate 1/s "${@:3}" --write-out '%{stderr}%{exitcode} %{http_code} %{num_connects} %{time_total}\n' \
    "$2#[1-1200]" 2>&1 > /dev/null | while read -r result; do echo "$1 $result"; done
}
api_client() { http_client "$1" "$api" --cacert "$account/ca.crt" -H @<(echo "Authorization: Bearer $(< "$account/token")") "${@:2}"; }
dns_client() {
  local start took status header flags pause
  exec 4<> <(:)
  while :; do
    start=${EPOCHREALTIME/./} status=1
    # The fourth byte of the response has the response code in its lower half.
    if { printf %b "$query" >&3 && read -r -t 0.95 -N 4 -u 3 header; } 2> /dev/null 3<> "/dev/udp/$nameserver/53"; then
      printf -v flags %d "'${header:3}"
      status=$((flags & 15))
    fi
    took=$((${EPOCHREALTIME/./} - start))
    printf '%s %d 0 1 %d.%06d\n' "$1" $status $((took / 1000000)) $((took % 1000000))
    printf -v pause 0.%06d $((took < 999999 ? 999999 - took : 1))
    read -r -t "$pause" -u 4 _
  done
}
all_clients() {
  local client new=(--max-time 0.95 -H 'Connection: close')
  for client in 0 1 2 3 4; do
    api_client "api-new $client" "${new[@]}" &
    # client-go keeps an unresponsive connection for 45 seconds. With ten connections, almost always one goes to the target.
    api_client "api-open $client" --connect-timeout 0.95 --max-time 45 &
    sleep 0.1
    api_client "api-open $((client + 5))" --connect-timeout 0.95 --max-time 45 &
    http_client "service $client" "$service" "${new[@]}" &
    dns_client "dns $client" &
    sleep 0.1
  done
  wait -n
  kill 0
}
while_connected nsenter -t "$pid" -n bash -c "$(declare -f http_client api_client dns_client all_clients); all_clients"
