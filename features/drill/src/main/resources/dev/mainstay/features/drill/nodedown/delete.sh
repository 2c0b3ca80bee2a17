# Deletes the objects of all node-down drills, including interrupted ones.
# Needs: clients
kubectl_here --request-timeout 20s delete namespaces -l mainstay.dev/drill=node-down --wait=false > /dev/null
