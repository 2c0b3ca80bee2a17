# Sends GET requests to this master's API server. Responses are stored in the directory $answers.
# Needs: clients
set +e
[ -d /etc/kubernetes ] || die "this host is not a master"
[ -d /run/mainstay ] || mkdir -p /run/mainstay
answers=$(mktemp -d /run/mainstay/answers.XXXXXX)
trap 'rm -rf "$answers"' EXIT
client=$answers/.client
(umask 077 && sed -n 's/^ *client-\(certificate\|key\)-data: //p' /etc/kubernetes/admin.conf | while read -r data; do base64 -d <<< "$data"; done > "$client")
api_get() {
  printf %s "GET $1 HTTP/1.0"$'\r\n\r\n' |
    timeout "${api_timeout:-5}" openssl s_client -quiet -verify_return_error -verify_ip 127.0.0.1 -connect 127.0.0.1:6443 \
      -CAfile /etc/kubernetes/pki/ca.crt -cert "$client" -key "$client" 2> /dev/null
}
# Prints the body of the HTTP response on standard input. Prints nothing if the object does not exist.
response_body() {
  local status header
  read -r _ status _
  while read -r header && [ "$header" != $'\r' ]; do :; done
  case $status in 200) cat ;; 404) ;; *) return 1 ;; esac
}
# kubectl needs six times as much CPU time as openssl, so it is only the fallback for hosts without openssl.
if command -v openssl > /dev/null && [ -s "$client" ]; then
  api_fetch() { api_get "$1" > "$2.whole" && response_body < "$2.whole" > "$2"; }
else
  api_fetch() { kubectl_here --request-timeout "${api_timeout:-5}s" get --raw "$1" > "$2" 2> "$2.error" || grep -q NotFound "$2.error"; }
fi
# Sends requests in parallel. The arguments are pairs of NAME PATH. Only a request that succeeds leaves the file $answers/NAME.
api_fetch_all() {
  local pairs=("$@") transfers=() results='' result file i
  for ((i = 0; i < $#; i += 2)); do transfers+=(-o "$answers/.bodies/${pairs[i]}" "https://127.0.0.1:6443${pairs[i + 1]}"); done
  # With curl's own user agent, the API server would indent its JSON.
  [ ! -s "$client" ] || results=$(OPENSSL_CONF=/dev/null "$tools/libexec/curl" -q -sg --parallel --create-dirs -A mainstay \
    --max-time "${api_timeout:-5}" --cacert /etc/kubernetes/pki/ca.crt --cert "$client" \
    -w '%{exitcode}:%{http_code} %{filename_effective}\n' "${transfers[@]}" 2> /dev/null)
  # The host tools may be missing or damaged.
  while [ -z "$results" ] && [ $# -ge 2 ]; do
    (api_fetch "$2" "$answers/.$1" && mv "$answers/.$1" "$answers/$1") &
    shift 2
  done
  wait
  transfers=()
  while read -r result file; do
    case $result in 0:200) transfers+=("$file") ;; 0:404) : > "$answers/${file##*/}" ;; esac
  done <<< "$results"
  [ ${#transfers[@]} = 0 ] || mv "${transfers[@]}" "$answers"
}
