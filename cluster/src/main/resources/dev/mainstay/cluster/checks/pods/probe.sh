# Sends probes in parallel, for at most $1 seconds. Changes nothing. Each other argument is "PID PROBE...": a process
# whose network namespace sends the probes, and the probes as "ID,KIND,ADDRESS,DATA". Probe.Kind describes the kinds.
# Prints "ID sent", and unless the probe times out, "ID passed" or "ID failed REASON".
# Needs: time-limit
set +e
export curl=$tools/libexec/curl

probe_reach() {
  local error
  error=$(probe_connect "$1" 61999 2>&1) || [[ $error = *refused* ]] || { echo "$error"; return 1; }
}
probe_connect() { : > "/dev/tcp/$1/$2"; }
probe_dns() {
  local header flags
  # dd writes the query as one datagram, which bash does not.
  # The fourth byte of the response ends with the response code.
  { printf %b "$2" | dd bs=512 count=1 iflag=fullblock status=none >&3 && read -r -N 4 -u 3 header; } \
    3<> "/dev/udp/$1/53" || return
  printf -v flags %d "'${header:3}"
  case $((flags & 15)) in 0) return 0 ;; 2) echo SERVFAIL ;; 3) echo NXDOMAIN ;; *) echo REFUSED ;; esac
  return 1
}
probe_echo() {
  local text response
  printf -v text %0*d "$2" 0
  { printf %s "GET / HTTP/1.0"$'\r\n'"Echo: $text"$'\r\n\r\n' >&3 && response=$(cat <&3); } 3<> "/dev/tcp/$1/8080" || return
  [[ $response = *"<$text>" ]] || { echo "unexpected response"; return 1; }
}
probe_api() {
  local account=/proc/$pid/root/var/run/secrets/kubernetes.io/serviceaccount/..data
  [ -x "$curl" ] || curl=curl
  OPENSSL_CONF=/dev/null "$curl" -q -fsSg -o /dev/null --cacert "$account/ca.crt" \
    -H @<(echo "Authorization: Bearer $(< "$account/token")") "$2"
}
send_all() {
  local pid=$1 one id kind address data output
  for one in "${@:2}"; do
    IFS=, read -r id kind address data <<< "$one"
    {
      echo "$id sent"
      if output=$("probe_$kind" "$address" "$data" 2>&1); then echo "$id passed"; else
        output=${output%%$'\n'*}
        echo "$id failed ${output##*: }"
      fi
    } &
  done
  wait
}

set -f
program="$(declare -f probe_{reach,connect,dns,echo,api} send_all)"'; send_all "$@"'
for source in "${@:2}"; do
  # shellcheck disable=SC2086  # words
  with_time_limit "$1" nsenter -t "${source%% *}" -n bash -c "$program" - $source 2> /dev/null &
done
wait
