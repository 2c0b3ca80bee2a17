# Replaces the CoreDNS pods with a rolling update, so that they read the current nameservers of their hosts.
# Needs: network/dns/dns
ensure_new_pods 1
kube_dns rollout restart deployment/coredns > /dev/null
kubectl_here -n kube-system rollout status deployment/coredns --timeout 3m > /dev/null
# The old pods keep serving for a few seconds. One on a dead node stays, which is no failure.
old=$(kube_dns get pods -l k8s-app=kube-dns -o 'jsonpath={.items[?(@.metadata.deletionTimestamp)].metadata.name}')
# shellcheck disable=SC2086  # words
[ -z "$old" ] || kubectl_here -n kube-system wait pod $old --for delete --timeout 30s > /dev/null 2>&1 || true
