# Prints "api VERSION" for each API version and kind that the cluster serves, and "release NAMESPACE NAME" for each Helm release.
# Needs: clients
# These fail if an aggregated API is down, but still list all other APIs.
kubectl_here --request-timeout 20s api-versions 2> /dev/null | sed 's/^/api /'
kubectl_here --request-timeout 20s api-resources --cached --no-headers 2> /dev/null | awk '{print "api " $(NF - 2) "/" $NF}'
releases=$(kubectl_here --request-timeout 60s get secrets -A -l 'owner=helm,name,status notin (superseded,uninstalled)' -L name --no-headers --ignore-not-found)
awk 'NF {print "release", $1, $NF}' <<< "$releases"
