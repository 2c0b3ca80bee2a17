# Asks whether an API server is ready. Steps poll this, and kubectl needs ten times as much CPU time as curl.
# Prints the PEM data of the field $2 in the kubeconfig $1.
kubeconfig_pem() {
  local key value
  while read -r key value; do
    case $key in "$2-data:") base64 -d <<< "$value"; return ;; "$2:") cat "$value"; return ;; esac
  done < "$1"
}
# Whether the server of the kubeconfig $1, or the server $2 instead, is ready.
is_api_ready() {
  local server=${2:-} response status=0
  [ -n "$server" ] || server=$(sed -n '/^ *server: /{s///p;q}' "$1")
  response=$(OPENSSL_CONF=/dev/null "$tools/libexec/curl" -q -s --max-time 5 --cacert <(kubeconfig_pem "$1" certificate-authority) \
    --cert <(kubeconfig_pem "$1" client-certificate) --key <(kubeconfig_pem "$1" client-key) "$server/readyz" 2> /dev/null) || status=$?
  # These statuses come from the server or the network. Any other means that curl is missing or cannot use the kubeconfig.
  case $status in
    0 | 7 | 28 | 35 | 52 | 56) ;;
    *) response=$(kubectl --kubeconfig "$1" ${2:+--server "$2"} --request-timeout 5s get --raw /readyz 2> /dev/null) || true ;;
  esac
  [ "$response" = ok ]
}
