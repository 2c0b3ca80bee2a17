# Prints the objects of the resources $1 as a JSON list, from the namespace $2 or else from all namespaces. $3 is a field selector.
# Needs: clients
scope=--all-namespaces
[ -z "${2:-}" ] || scope=--namespace=$2
kubectl_here --request-timeout 50s get "$scope" ${3:+"--field-selector=$3"} -o json -- "$1"
