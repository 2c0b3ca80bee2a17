# Prints the pods on nodes $@ that nothing would make anew elsewhere, NODE NAMESPACE/NAME a line: kubectl drain does not take them away.
# Needs: clients
set -o pipefail
kubectl_here --request-timeout 20s get pods -A --field-selector 'status.phase!=Succeeded,status.phase!=Failed' \
  -o go-template='{{range .items}}{{if not (or .metadata.ownerReferences .metadata.deletionTimestamp)}}{{.spec.nodeName}} {{.metadata.namespace}}/{{.metadata.name}}{{"\n"}}{{end}}{{end}}' |
  awk 'BEGIN {for (i = 1; i < ARGC; i++) asked[ARGV[i]]; ARGC = 1} $1 in asked' "$@"
