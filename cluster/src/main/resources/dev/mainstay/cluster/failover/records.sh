# Sends a GET request for each path in the arguments, and prints the responses as send_requests does. Changes nothing.
# Needs: failover/lease
request_timeout=4
requests=$(for path; do format_request GET "$path"; done)
send_all "$requests" || die "the API server does not respond"
