# Sends queries and dry runs to the API server.
# Needs: addons/releases/requests
take_input "$1"
send_requests
