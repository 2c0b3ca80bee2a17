# Sends the requests on standard input to the API server, in order. $2: the timeout of each one in seconds.
# With $3, it first waits that many seconds for the step lock, which the Helm of an interrupted run may hold.
# Needs: api/requests api/writes step-lock
take_input "$1"
[ -z "${3:-}" ] || one_at_a_time "$3"
if [ ! -x "$tools/libexec/curl" ] && [ ! -x "$(command -v curl)" ] && kubectl_can_send "$input"; then
  write_with_kubectl "$input" "$2"
else
  send_requests "$2"
  print_retry_after
fi
