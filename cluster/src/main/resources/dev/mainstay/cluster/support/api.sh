# Prints tables from this master's API server for a support bundle. Tables do not have the content of any object.
# Needs: support/sections
set +e
export KUBECONFIG=/etc/kubernetes/admin.conf
lines=5001
kubectl --request-timeout 5s get --raw '/readyz?verbose' || exit
show_command kubectl get nodes -o wide
show_command kubectl -n kube-system get pods,leases -o wide
show_command kubectl get pods -A -o wide --field-selector status.phase!=Running,status.phase!=Succeeded
lines=1000
show_command kubectl -n kube-system get events --sort-by .lastTimestamp
show_command kubectl get events -A --field-selector involvedObject.kind=Node --sort-by .lastTimestamp
