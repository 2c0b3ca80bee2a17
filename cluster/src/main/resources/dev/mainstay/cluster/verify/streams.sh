# Runs kubectl logs and kubectl exec for pod $2 in namespace $1. Prints "COMMAND passed" or "COMMAND ERROR" for each.
# Needs: clients
attempt() {
  local output
  if output=$(timeout 10 bash -c "$(declare -f kubectl_here)"'; kubectl_here "$@"' - "$@" 2>&1); then output=passed; fi
  output=${output##*$'\n'}
  echo "$1 ${output:-no response}"
}
attempt logs -n "$1" "$2" -c pause &
attempt exec -n "$1" "$2" -c pause -- /pause -v &
wait
