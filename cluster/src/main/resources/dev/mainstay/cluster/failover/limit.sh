# Applies the merge patch $1 to the ConfigMap that limits fencing.
# Needs: clients
configmap() { kubectl_here --request-timeout 20s -n kube-system "$1" configmap mainstay-fencing "${@:2}"; }
[ -n "$(configmap get --ignore-not-found -o name)" ] || configmap create
configmap patch --type merge -p "$1"
