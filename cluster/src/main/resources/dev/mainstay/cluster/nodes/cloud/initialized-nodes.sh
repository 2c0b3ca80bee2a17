# Prints the name of each Node that does not have the taint with the key $1. Changes nothing.
# Needs: clients
kubectl_here --request-timeout 20s get nodes -o 'jsonpath={range .items[*]}{.metadata.name} {.spec.taints[*].key} {"\n"}{end}' |
  awk -v taint=" $1 " '!index($0, taint) {print $1}'
