# Deletes the objects of the NetworkPolicy controller, which all have the name $1.
# Needs: clients
remove() { kubectl_here --request-timeout 20s -n kube-system delete --ignore-not-found --wait=false "$@" > /dev/null; }
# The DaemonSet comes last, because plans look only for it.
remove "clusterrolebinding/$1" "clusterrole/$1" "serviceaccount/$1" "daemonset/$1"
# The garbage collector would delete the pods too, but it does not run while the controller manager changes its leader.
remove pods -l "k8s-app=$1"
