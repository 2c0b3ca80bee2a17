# Makes the Node $node match a state of its Lease.
# Needs: failover/lease
# $1: the state. An out-of-service taint with another value than "mainstay" belongs to the user, and stays.
set_taints() {
  local pattern='"taints":\[([^]]*)\]' old='' new node_version='' out=node.kubernetes.io/out-of-service
  call_api GET "/api/v1/nodes/$node" || { [ "$http_status" = 404 ]; return; }
  json_string node_version resourceVersion
  [[ ! $response =~ $pattern ]] || old=${BASH_REMATCH[1]}
  new=$(sed -E 's#,[{]"key":"('$prefix'/dead|'$out'","value":"mainstay)"[^}]*[}]##g' <<< "${old:+,$old}")
  ! is_verdict "$1" || new+=',{"key":"'$prefix'/dead","effect":"NoSchedule"}'
  [[ $1 != fenced || $new = *"$out"* ]] || new+=',{"key":"'$out'","value":"mainstay","effect":"NoExecute"}'
  [ "${new#,}" = "$old" ] ||
    call_api PATCH "/api/v1/nodes/$node" merge-patch+json "{\"metadata\":{\"resourceVersion\":\"$node_version\"},\"spec\":{\"taints\":[${new#,}]}}" ||
    return
  # Kubernetes deletes the pods of a node that is out of service only if the node is not ready.
  [[ $1 = fenced && $response = *'"type":"Ready","status":"True"'* ]] || return 0
  call_api PATCH "/api/v1/nodes/$node/status" strategic-merge-patch+json "{$(condition_json Ready Unknown NodeFenced)}"
}
# Prints the status of a patch that sets the condition $1 to $2, for the reason $3.
condition_json() { echo "\"status\":{\"conditions\":[{\"type\":\"$1\",\"status\":\"$2\",\"reason\":\"$3\",\"lastTransitionTime\":\"$(api_time)\"}]}"; }
# Removes the record and the taints.
clear_verdict() {
  set_taints '' || return
  read_lease || { [ "$http_status" = 404 ]; return; }
  update_lease '' "$prefix/verdict=" "$prefix/returns="
}
