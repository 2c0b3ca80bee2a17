# Sends requests to the API server. First waits up to $2 seconds for the Helm of an interrupted run, which holds the step lock.
# Needs: api-requests step-lock
take_input "$1"
one_at_a_time "$2"
send_requests
