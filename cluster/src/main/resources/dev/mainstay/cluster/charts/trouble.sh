# Prints the pods and the warning events in the namespaces $@, as one JSON list on each line.
# Needs: observe/api
for namespace in "$@"; do
  for list in pods 'events?fieldSelector=type%3DWarning'; do
    if api_fetch "/api/v1/namespaces/$namespace/$list" "$answers/list"; then
      tr -d '\n' < "$answers/list"
      echo
    fi
  done
done
