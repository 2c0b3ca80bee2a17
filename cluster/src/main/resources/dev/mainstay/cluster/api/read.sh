# Sends the queries and dry runs on standard input to the API server. $2: the timeout of each one in seconds.
# Needs: api/reads
take_input "$1"
send_in_parallel "$2"
print_retry_after
