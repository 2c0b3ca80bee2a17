# Sends many requests to this master's API server over one connection. Unlike kubectl, it reports the result of each one.
# Needs: input texts
# It holds the administrator's key while a script runs.
make_request_directory() { [ -d /run/mainstay/requests ] || { mkdir -p /run/mainstay && (umask 077 && mkdir -p /run/mainstay/requests); }; }
print_kubeconfig() { echo "$(< /etc/kubernetes/admin.conf)"; }
# The file $input has one line for each request: its method, path, header and body, separated by tabs. Other lines are ignored.
# Writes curl's file $work.config. $1: the timeout of each request in seconds. With $2, the response to request N is stored in $work.N.
configure_curl() {
  local word field='' credentials='' count=0 method path header body
  make_request_directory
  work=/run/mainstay/requests/$BASHPID
  trap 'rm -f "$input" "$work".*' EXIT
  for word in $(print_kubeconfig); do
    # Line breaks take the place of the padding, so that both values can be decoded as one.
    case $field in client-certificate-data: | client-key-data:) word=${word/%==/oK} credentials+=${word/%=/K}CgoK ;; esac
    field=$word
  done
  printf %s "$credentials" | base64 -d > "$work.client" || true
  while IFS=$'\t' read -r method path header body; do
    [ -n "$header" ] || continue
    [ $((count++)) = 0 ] || echo next
    # With curl's own user agent, the API server would indent its JSON.
    printf '%s\n' "request = $method" "url = \"https://127.0.0.1:6443$path\"" "header = \"$header\"" "cacert = /etc/kubernetes/pki/ca.crt" \
      "cert = $work.client" path-as-is globoff "max-time = $1" "user-agent = mainstay" "dump-header = $work.headers-$count"
    if [ -n "${2:-}" ]; then
      printf '%s\n' "output = $work.$count" "write-out = \"$count %{http_code} %{exitcode}\\n\""
    else
      printf '%s\n' http1.1 'write-out = "\n--%{http_code}\n"'
    fi
    [ -z "$body" ] || { printf %s "$body" > "$work.body-$count" && echo "data-binary = @$work.body-$count"; }
  done < "$input" > "$work.config"
}
# Prints the line "--retry-after SECONDS" for each response to these requests that has such a header.
print_retry_after() {
  local file text
  for file in "$work".headers-*; do
    ! read_text "$file" || [[ ! ${text,,} =~ $'\nretry-after:'\ *([0-9]+) ]] || echo "--retry-after ${BASH_REMATCH[1]}"
  done
}
# Sends the requests in order. Prints the body of each response, and then a line "--STATUS". Fails if a request gets no complete response.
# $1: the timeout of each request in seconds; 60 by default.
send_requests() {
  local curl=$tools/libexec/curl
  [ -x "$curl" ] || curl=$(command -v curl) || die "curl is missing; apply the cluster file without add-ons first, or install curl"
  configure_curl "${1:-60}"
  OPENSSL_CONF=/dev/null "$curl" -q -sS --fail-early --config "$work.config"
}
