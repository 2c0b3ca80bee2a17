# Sends queries and dry runs to the API server.
# Needs: api-requests
take_input "$1"
send_requests
