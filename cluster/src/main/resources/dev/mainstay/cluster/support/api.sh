# Prints tables from this master's API server for a support bundle. Tables do not have the content of any object.
# Needs: support/sections
set +e
export KUBECONFIG=/etc/kubernetes/admin.conf
lines=5001
kubectl --request-timeout 5s get --raw '/readyz?verbose' || exit
section kubectl get nodes -o wide
section kubectl -n kube-system get pods,leases -o wide
section kubectl get pods -A -o wide --field-selector status.phase!=Running,status.phase!=Succeeded
lines=1000
section kubectl -n kube-system get events --sort-by .lastTimestamp
section kubectl get events -A --field-selector involvedObject.kind=Node --sort-by .lastTimestamp
