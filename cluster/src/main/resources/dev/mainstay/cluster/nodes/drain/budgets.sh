# Prints "budgets BASE64" with all PodDisruptionBudgets as JSON. If there are any, prints "pod NODE NAMESPACE NAME =READY =OWNER_KIND LABELS"
# for each running pod on the nodes $@. Changes nothing.
# Needs: clients
set -o pipefail
budgets=$(kubectl_here --request-timeout 20s get --raw /apis/policy/v1/poddisruptionbudgets)
echo "budgets $(base64 -w0 <<< "$budgets")"
case $budgets in *'"items":[]'*) exit 0 ;; esac
kubectl_here --request-timeout 20s get pods -A --field-selector status.phase=Running \
  -o 'jsonpath={range .items[*]}{.spec.nodeName} {.metadata.namespace} {.metadata.name} ={.status.conditions[?(@.type=="Ready")].status} ={.metadata.ownerReferences[0].kind} {.metadata.labels}{"\n"}{end}' |
  awk 'BEGIN {for (i = 1; i < ARGC; i++) asked[ARGV[i]]; ARGC = 1} $1 in asked {print "pod " $0}' "$@"
