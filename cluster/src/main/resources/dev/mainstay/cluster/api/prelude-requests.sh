# Sends many requests to this master's API server over one connection. Unlike kubectl, it reports the result of each one.
# Needs: input
print_kubeconfig() { echo "$(< /etc/kubernetes/admin.conf)"; }
# The file $input has one line for each request: its method, path, header and body, separated by tabs. Other lines are ignored.
# Changes into a new directory with curl's file "config". $1: the timeout of each request in seconds. With $2, the response to request N
# is stored in the file N.
configure_curl() {
  local word field=''
  work=$(mktemp -d /run/mainstay/requests.XXXXXX)
  trap 'rm -rf "$input" "$work"' EXIT
  cd "$work" || exit
  for word in $(print_kubeconfig); do
    case $field in client-certificate-data: | client-key-data:) base64 -d <<< "$word" ;; esac
    field=$word
  done > client
  # With curl's own user agent, the API server would indent its JSON.
  awk -F '\t' -v timeout="$1" -v files="${2:-}" 'NF == 4 {
    if (count++) print "next"
    printf "request = %s\nurl = \"https://127.0.0.1:6443%s\"\nheader = \"%s\"\n", $1, $2, $3
    print "cacert = /etc/kubernetes/pki/ca.crt\ncert = ./client\npath-as-is\ngloboff\nmax-time = " timeout "\nuser-agent = mainstay"
    print "dump-header = headers-" count
    if (files) print "output = " count "\nwrite-out = \"" count " %{http_code} %{exitcode}\\n\""
    else print "http1.1\nwrite-out = \"\\n--%{http_code}\\n\""
    if ($4 != "") { file = "body-" NR; printf "%s", $4 > file; close(file); print "data-binary = @" file }
  }' "$input" > config
}
# Prints the line "--retry-after SECONDS" for each response to these requests that has such a header.
print_retry_after() {
  grep -rhi --include='headers-*' '^retry-after:' "$work" | tr -dc '0-9\n' | sed 's/^/--retry-after /' || true
}
# Sends the requests in order. Prints the body of each response, and then a line "--STATUS". Fails if a request gets no complete response.
# $1: the timeout of each request in seconds; 60 by default.
send_requests() {
  local curl=$tools/libexec/curl
  [ -x "$curl" ] || curl=$(command -v curl) || die "curl is missing; apply the cluster file without add-ons first, or install curl"
  configure_curl "${1:-60}"
  OPENSSL_CONF=/dev/null "$curl" -q -sS --fail-early --config config
}
