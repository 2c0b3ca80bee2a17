# Prints what the API and etcd know of the cluster, KEY BASE64 a line, but for what could not be asked; run on a master
# that is ready. Changes nothing.
# Needs: clients failed-reads observe/api
set +e
stop_on_failed_reads
requests=()
# Queues a GET request for the path $2, whose response is stored as $1.
ask() { requests+=("$1" "$2"); }
system=/api/v1/namespaces/kube-system
# the list grows with the number of nodes, each of which has a line in /etc/hosts
# shellcheck disable=SC2034  # the prelude reads it
api_timeout=$((5 + $(wc -l < /etc/hosts) / 250))
ask nodes /api/v1/nodes
ask daemonsets /apis/apps/v1/namespaces/kube-system/daemonsets
ask deployments /apis/apps/v1/namespaces/kube-system/deployments
ask network /apis/apps/v1/namespaces/kube-flannel/daemonsets
ask endpoints '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?labelSelector=kubernetes.io/service-name%3Dkubernetes'
ask policies '/apis/networking.k8s.io/v1/networkpolicies?limit=1'
ask runtimes /apis/node.k8s.io/v1/runtimeclasses
ask description $system/configmaps/mainstay
ask corefile $system/configmaps/coredns
ask dns "$system/pods?labelSelector=k8s-app%3Dkube-dns&fieldSelector=status.phase%21%3DFailed%2Cstatus.phase%21%3DSucceeded"
(etcdctl_here member list --command-timeout 5s -w json > "$answers/.members" 2> /dev/null && mv "$answers/.members" "$answers/members") &
# tells of those that live, and fails when one does not
etcdctl_here endpoint status --cluster --command-timeout 3s -w json > "$answers/etcd-status" 2> /dev/null &
api_fetch_all "${requests[@]}"
wait
# The last log line of a crashing CoreDNS pod.
if grep -qs CrashLoopBackOff "$answers/dns"; then
  failing=$(kubectl_here --request-timeout 5s -n kube-system get pods -l k8s-app=kube-dns \
    -o 'jsonpath={range .items[*]}{.metadata.name} {.status.containerStatuses[0].state.waiting.reason}{"\n"}{end}' 2> /dev/null |
    awk '$2 == "CrashLoopBackOff" {print $1; exit}')
  [ -z "$failing" ] || kubectl_here --request-timeout 5s -n kube-system logs "$failing" --previous --tail 1 2> /dev/null | cut -c1-3000 > "$answers/dns-trouble"
fi
for answer in "$answers"/*; do echo -n "${answer##*/} "; base64 -w0 < "$answer"; echo; done
