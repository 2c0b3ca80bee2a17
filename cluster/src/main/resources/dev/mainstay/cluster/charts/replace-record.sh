# Replaces the Secret in which Helm stores a revision with the one on standard input.
# Needs: clients input step-lock
take_input "$1"
one_at_a_time
kubectl_here --request-timeout 60s replace -f "$input" > /dev/null
