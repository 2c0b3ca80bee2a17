# Prints "node JSON" and "pods JSON" for the Node $1, from this master's API server. Changes nothing.
# Needs: clients
set -o pipefail
get() { kubectl_here --request-timeout 5s get --raw "$1" | tr -d '\n'; }
node=$(get "/api/v1/nodes/$1")
# The API server's cache has an index by node, whereas etcd would have to return every pod.
pods=$(get "/api/v1/pods?resourceVersion=0&fieldSelector=spec.nodeName%3D$1")
printf 'node %s\npods %s\n' "$node" "$pods"
