# Makes Kubernetes reissue the service account tokens that are stored in Secrets. Changes the cluster, not the host.
# Needs: clients
secrets=$(kubectl_here --request-timeout 20s get secrets -A --field-selector type=kubernetes.io/service-account-token \
  -o 'jsonpath={range .items[*]}{.metadata.namespace} {.metadata.name}{"\n"}{end}')
while read -r namespace name; do
  [ -z "$name" ] || kubectl_here --request-timeout 20s -n "$namespace" patch secret "$name" --type merge -p '{"data":{"token":null}}' > /dev/null
done <<< "$secrets"
