# Deletes the objects that are named on standard input.
# Needs: clients input step-lock
take_input "$1"
one_at_a_time
kubectl_here --request-timeout 60s delete --ignore-not-found --wait=false -f "$input" > /dev/null
