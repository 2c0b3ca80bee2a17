# Takes the pods of the dead Node $node out of their Services, and evicts them.
# Needs: clients failover/lease failover/taints
slices=/apis/discovery.k8s.io/v1
# Reads a list of EndpointSlices, and prints "NAMESPACE POD UID SLICE INDEX HEADLESS" for each serving endpoint on the node. It leaves
# out a pod if one of its Services has no ready endpoint elsewhere. $1: the names of all unreachable Nodes.
# kubectl would need a second and over 100 MB for a large list. Quotes in strings are escaped, so users' text cannot match these patterns.
removable_endpoints() {
  sed 's/"metadata":{"name":"\|{"addresses":\[/\n&/g' | awk -v node="$node" -v unreachable=" $1 $node " '
    function text(key) {return match($0, "\"" key "\":\"[^\"]*") ? substr($0, RSTART + length(key) + 4, RLENGTH - length(key) - 4) : ""}
    /^"metadata":/ {
      slice = text("name"); space = text("namespace"); position = 0; headless = /"service.kubernetes.io\/headless":/
      service = space " " text("kubernetes.io/service-name") " " text("addressType")
    }
    /^[{]"addresses":/ {
      if (/"ready":true/ && !index(unreachable, " " text("nodeName") " ")) survives[service]
      if (/"serving":true/ && text("nodeName") == node && text("kind") == "Pod") {
        count++; of[count] = service; pod[count] = space " " text("name") " " text("uid"); place[count] = slice " " position " " headless
      }
      position++
    }
    END {
      for (i = 1; i <= count; i++) if (!(of[i] in survives)) needed[pod[i]]
      for (i = 1; i <= count; i++) if (!(pod[i] in needed)) print pod[i], place[i]
    }'
}
# Prints the request that gives the pod $2 in the namespace $1 the status $4, if it still has the UID $3.
pod_status_request() { format_request PATCH "/api/v1/namespaces/$1/pods/$2/status" strategic-merge-patch+json "{\"metadata\":{\"uid\":\"$3\"},$4}"; }
# Marks the node's pods as not ready. A running kubelet reverts that, and restarts nothing. $1: as for removable_endpoints. $2: the role.
remove_endpoints() {
  local endpoints status space pod uid slice index headless
  call_api GET "$slices/endpointslices?labelSelector=endpointslice.kubernetes.io/managed-by%3Dendpointslice-controller.k8s.io" || return
  endpoints=$(removable_endpoints "$1" <<< "$response") || return
  [ -n "$endpoints" ] || return 0
  status=$(condition_json Ready False NodeDeclaredDead)
  change_all "$(
    while read -r space pod uid _; do pod_status_request "$space" "$pod" "$uid" "$status"; done <<< "$endpoints" | sort -u
    # A master may have run the EndpointSlice controller. Headless Services wait for its successor, because they often publish unready pods.
    [ "$2" != master ] || while read -r space _ uid slice index headless; do
      [ "$headless" = 1 ] || format_request PATCH "$slices/namespaces/$space/endpointslices/$slice" json-patch+json \
        '[{"op":"test","path":"/endpoints/'$index'/targetRef/uid","value":"'$uid'"},{"op":"add","path":"/endpoints/'$index'/conditions","value":{"ready":false,"serving":false}}]'
    done <<< "$endpoints"
  )"
}
# Removes the master with the address $1 from the Service "kubernetes". A running API server adds itself again within ten seconds.
remove_api_endpoint() {
  local slice=$slices/namespaces/default/endpointslices/kubernetes index
  call_api GET $slice || return
  index=$(grep -o '"addresses":\["[^"]*' <<< "$response" | awk -F'"' -v dead="$1" '$4 == dead {found = NR} END {if (found && NR > 1) print found - 1}')
  [ -n "$index" ] || return 0
  etcdctl_here del --command-timeout 3s "/registry/masterleases/$1" > /dev/null &&
    change_all "$(format_request PATCH $slice json-patch+json \
      '[{"op":"test","path":"/endpoints/'$index'/addresses/0","value":"'$1'"},{"op":"remove","path":"/endpoints/'$index'"}]')"
}
# Prints "NAMESPACE POD UID" for each pod to evict after $1 seconds. Standard input has the lines of list_pods.
# The API server gives a pod without tolerations of its own the two of 300 seconds, in this order.
evictable_pods() {
  awk -F'|' -v after="$1" '$2 == "" && $3 !~ /^(StatefulSet|DaemonSet|Node)?$/ && $4 == "" {
    gsub(/node.kubernetes.io\//, "/", $5)
    if (index($5, " /not-ready=300 /unreachable=300 ") || (match($5, / \/unreachable=[0-9]+/) && substr($5, RSTART + 14, RLENGTH - 14) + 0 <= after)) print $1
  }'
}
# Prints "NAMESPACE POD UID|DELETED|OWNER|VOLUMES|TOLERATIONS" for each unfinished pod of the node.
list_pods() {
  local line='{.metadata.namespace} {.metadata.name} {.metadata.uid}|{.metadata.deletionTimestamp}'
  line+='|{.metadata.ownerReferences[?(@.controller==true)].kind}|{.spec.volumes[*].persistentVolumeClaim.claimName}'
  line+='{.spec.volumes[*].iscsi.lun}{.spec.volumes[*].fc.lun}{.spec.volumes[*].fc.wwids}{.spec.volumes[*].nfs.server}'
  line+='| {range .spec.tolerations[*]}{.key}={.tolerationSeconds} {end}'
  kubectl_here --request-timeout 5s get pods -A --field-selector "spec.nodeName=$node,status.phase!=Succeeded,status.phase!=Failed" \
    -o "jsonpath={range .items[*]}$line{'\n'}{end}"
}
# Evicts the stateless pods that a controller replaces. $1: evictAfter in seconds.
evict_pods() {
  local pods status space pod uid
  pods=$(list_pods) || return
  pods=$(evictable_pods "$1" <<< "$pods")
  [ -n "$pods" ] || return 0
  status=$(condition_json DisruptionTarget True NodeDeclaredDead)
  change_all "$(while read -r space pod uid; do
    pod_status_request "$space" "$pod" "$uid" "$status"
    format_request DELETE "/api/v1/namespaces/$space/pods/$pod" json "{\"preconditions\":{\"uid\":\"$uid\"}}"
  done <<< "$pods")" && record_event Warning PodsEvicted "The node has been unreachable for $1 s. Evicted pods: $(wc -l <<< "$pods")."
}
