# Functions for the scripts that manage CoreDNS.
# Needs: clients webhooks
kube_dns() { kubectl_here --request-timeout 20s -n kube-system "$@"; }
# Exits with status $1 if an admission webhook blocks new pods, so that the existing pods are not deleted.
ensure_new_pods() {
  local webhook node limit=$((SECONDS + 20))
  until node=$(kubectl_here --request-timeout 20s get nodes -o 'jsonpath={.items[0].metadata.name}') &&
    webhook=$(silent_webhook "$node" kubectl_here kube-system); do
    [ $SECONDS -lt $limit ] || die "cannot check the admission webhooks, so the CoreDNS pods were not changed" "$1"
    sleep 0.25
  done
  [ -z "$webhook" ] || fail webhook-unavailable "the webhook $webhook does not respond and blocks new pods in kube-system, so the CoreDNS pods were not changed" "$1"
}
