# Prints what the objects on standard input would become if Helm applied them in the namespace $2.
# Needs: clients input
take_input "$1"
kubectl_here --request-timeout 60s -n "$2" apply --server-side --force-conflicts --field-manager helm --dry-run=server --validate=false -f "$input" -o json
