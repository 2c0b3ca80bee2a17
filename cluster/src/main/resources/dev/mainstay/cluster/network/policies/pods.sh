# Prints "NODE READY REASON" for each pod in kube-system that has the labels $1. REASON says why its container waits. Changes nothing.
# Needs: clients
kubectl_here --request-timeout 20s -n kube-system get pods -l "$1" \
  -o 'jsonpath={range .items[*]}{.spec.nodeName} {.status.conditions[?(@.type=="Ready")].status} {.status.containerStatuses[0].state.waiting.reason}{"\n"}{end}'
