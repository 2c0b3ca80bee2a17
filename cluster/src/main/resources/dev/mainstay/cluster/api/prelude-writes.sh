# Sends writes to this master's API server without curl. An apply changes some objects before it delivers the host tools.
# Needs: clients
# Sets the array $verb to the kubectl arguments for the method $1, the path $2 and the header $3. Fails if there is no exact equivalent.
choose_verb() {
  case "$1 $2 ${3#Content-Type: application/}" in
    'POST '*' json') verb=(create --raw "$2" -f -) ;;
    'DELETE '*' json') verb=(delete --raw "$2" -f -) ;;
    'PATCH '*' merge-patch+json')
      [[ $2 =~ ^/api/v1(/namespaces/([a-z0-9-]+))?/([a-z]+/[a-z0-9.-]+)$ ]] || return 1
      verb=(patch "${BASH_REMATCH[3]}" -n "${BASH_REMATCH[2]:-default}" --type merge --field-manager mainstay --patch-file /dev/stdin -o json)
      ;;
    *) return 1 ;;
  esac
}
# Whether kubectl can send all requests in the file $1.
kubectl_can_send() {
  local method path header verb
  while IFS=$'\t' read -r method path header _; do
    [ -z "$path" ] || choose_verb "$method" "$path" "$header" || return 1
  done < "$1"
}
# Sends the requests in the file $1, and prints the responses as send_requests does. $2: the timeout of each one in seconds. kubectl does
# not print the status, so the script fails on any other rejection than a missing object or a conflict.
write_with_kubectl() {
  local method path header body verb error status
  while IFS=$'\t' read -r method path header body; do
    [ -n "$path" ] || continue
    choose_verb "$method" "$path" "$header"
    status=200
    if ! { error=$(kubectl_here --request-timeout "$2s" "${verb[@]}" <<< "$body" 2>&1 >&3); } 3>&1; then
      case $error in
        *'(NotFound)'*) status=404 ;;
        *'(Conflict)'* | *'(AlreadyExists)'*) status=409 ;;
        *) die "$error" ;;
      esac
      printf '{"message": "%s"}' "$(sed 's/["\\]/\\&/g' <<< "${error#*): }" | tr -d '[:cntrl:]')"
    fi
    printf '\n--%s\n' $status
  done < "$1"
}
