# Prints the Secrets of the release $2 in the namespace $1, except for superseded revisions. First waits up to $3 seconds for the Helm of
# an interrupted run, which holds the step lock.
# Needs: clients step-lock
one_at_a_time "$3"
kubectl_here --request-timeout 60s -n "$1" get secrets -l "owner=helm,name=$2,status!=superseded" -o json
