# Restarts the pods that use the host's network.
# Needs: webhooks
# Lists the pods of DaemonSets on node $1 that share the host's network and are not about to go, "NAMESPACE NAME" a line.
# $2: the kubectl to use. One pod by its name would not do: of one that is gone a kubelet is told "forbidden".
host_network_pods() {
  "$2" --request-timeout 5s get pods -A --field-selector "spec.nodeName=$1" -o go-template='{{range .items}}{{if and .spec.hostNetwork (not .metadata.deletionTimestamp)}}{{$pod := .}}{{range .metadata.ownerReferences}}{{if eq .kind "DaemonSet"}}{{$pod.metadata.namespace}} {{$pod.metadata.name}}{{"\n"}}{{end}}{{end}}{{end}}{{end}}'
}
# Makes those pods (the network plugin's, kube-proxy) begin anew with the address that this host, node $1, has now: they are
# deleted, or, where no new ones would be let in, their containers restarted. The API may come and go meanwhile: apiservers restart,
# too.
restart_host_network_pods() {
  local all="" left namespace pod webhook tries=0 said=/run/mainstay/said
  while :; do
    # an apiserver that just began says "not found" of a pod that is there: what counts is what the next list says
    if left=$(host_network_pods "$1" "$2" 2> $said); then
      if [ -z "$all" ]; then
        all=$left
        for namespace in $(cut -d' ' -f1 <<< "$left" | sort -u); do
          webhook=$(silent_webhook "$1" "$2" "$namespace")
          [ -n "$webhook" ] || continue
          echo "warning: the webhook $webhook does not respond and blocks new pods in $namespace, so the pods on $1 were restarted in place"
          while read -r _ pod; do
            for pod in $(crictl pods -q --namespace "$namespace" --name "^$pod\$"); do crictl ps -q --pod "$pod" | xargs -r crictl stop -t 2 > /dev/null; done
          done < <(grep "^$namespace " <<< "$all")
          all=$(grep -v "^$namespace " <<< "$all") || return 0
        done
      fi
      left=$(grep -xF "$all" <<< "$left" | grep .) || return 0
      while read -r namespace pod; do
        "$2" --request-timeout 5s -n "$namespace" delete pod "$pod" --ignore-not-found --wait=false > /dev/null 2> $said || true
      done <<< "$left"
    fi
    tries=$((tries + 1))
    [ $tries -lt 240 ] || die "cannot delete the host-network pods on $1: $(tail -n 1 $said)"
    sleep 0.25
  done
}
