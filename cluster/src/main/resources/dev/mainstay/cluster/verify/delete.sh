# Deletes the namespace $1, and those of interrupted runs. Prints "terminating" if it takes more than $2 seconds.
# Needs: clients
# The pods go first, because the deletion of a namespace needs a working controller manager.
kubectl_here --request-timeout 30s delete --raw "/api/v1/namespaces/$1/pods" > /dev/null || true
kubectl_here --request-timeout 30s delete namespaces -l mainstay.dev/verify=true --wait=false > /dev/null
systemctl stop 'mainstay-verify-*.timer'
[ "$2" = 0 ] || kubectl_here wait "namespace/$1" --for delete --timeout "$2s" > /dev/null 2>&1 || echo terminating
