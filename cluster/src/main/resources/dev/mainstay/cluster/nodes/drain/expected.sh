# Prints what the Node $1 records about the workloads that a drain has evicted from it. With $2, it records that text instead.
# Needs: clients
if [ $# = 1 ]; then
  kubectl_here --request-timeout 20s get node "$1" --ignore-not-found -o 'jsonpath={.metadata.annotations.mainstay\.dev/expected-pods}'
else
  kubectl_here --request-timeout 20s annotate node "$1" "mainstay.dev/expected-pods=$2" --overwrite > /dev/null
fi
