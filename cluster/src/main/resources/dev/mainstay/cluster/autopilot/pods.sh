# Prints the unfinished pods of the Node $1 as JSON. Changes nothing.
# Needs: clients
kubectl_here --request-timeout 20s get --raw "/api/v1/pods?fieldSelector=spec.nodeName=$1,status.phase!=Succeeded,status.phase!=Failed"
