# The part of automatic renewal that masters do for all kubelets. Every master does it, because the steps are idempotent.
# Needs: certificates/recovery-token certificates/reported clients node-names upkeep/requests
recovery_group=system:bootstrappers:mainstay:recovery
call_api() { kubectl_here --request-timeout 20s "$@"; }
# Prints "NAME MACHINE-ID" for each Node whose kubelet has not renewed its lease for a minute.
silent_nodes() {
  local leases silent
  leases=$(call_api -n kube-node-lease get leases -o 'jsonpath={range .items[*]}{.metadata.name} {.spec.renewTime}{"\n"}{end}') || return 1
  silent=$(awk -v limit="$(date -u -d '1 minute ago' +%FT%T)" 'FNR == NR {known[$2]; next} $1 in known && $2 < limit {print $1}' <(cluster_nodes) - <<< "$leases")
  # shellcheck disable=SC2086  # node names have no spaces
  [ -z "$silent" ] || call_api get nodes --ignore-not-found --no-headers -o custom-columns=:.metadata.name,:.status.nodeInfo.machineID $silent
}
# Makes the recovery tokens of the nodes "NAME MACHINE-ID" on standard input valid for five minutes. A token only allows its holder to submit
# a CSR. Kubernetes approves no CSR of this group by itself.
publish_recovery_tokens() {
  local name machine token expiration
  expiration=$(date -u -d '5 minutes' +%FT%TZ)
  {
    echo "---
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: 'mainstay:kubelet-recovery'},
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: 'system:node-bootstrapper'},
      subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: '$recovery_group'}]}"
    while read -r name machine; do
      token=$(recovery_token "$name" "$machine")
      echo "---
{apiVersion: v1, kind: Secret, type: bootstrap.kubernetes.io/token, metadata: {name: bootstrap-token-${token%.*}, namespace: kube-system},
  stringData: {description: 'mainstay recovery of $name', token-id: '${token%.*}', token-secret: '${token#*.}', expiration: '$expiration',
    usage-bootstrap-authentication: 'true', auth-extra-groups: '$recovery_group'}}"
    done
  } | call_api apply --server-side --force-conflicts --field-manager mainstay -f - > /dev/null
}
# Approves the genuine pending CSRs of kubelets. $1: the output of silent_nodes. $2...: the pod and Service networks.
approve_requests() {
  local silent=$1 pending name signer user request node machine token objection reported='' file=/run/mainstay/renewal-request.pem
  local -A node_of_token=()
  shift
  # Quoting keeps a user name on its line.
  pending=$(call_api get csr -o go-template='{{range .items}}{{if not .status.conditions}}{{printf "%s %s %q %q\n" .spec.signerName .spec.request .spec.username .metadata.name}}{{end}}{{end}}') || return 1
  [ -n "$pending" ] || return 0
  while read -r node machine; do
    [ -z "$node" ] || { token=$(recovery_token "$node" "$machine"); node_of_token[${token%.*}]=$node; }
  done <<< "$silent"
  while read -r signer request user name; do
    [[ $name =~ ^\"([A-Za-z0-9][A-Za-z0-9._-]*)\"$ ]] || continue
    name=${BASH_REMATCH[1]}
    base64 -d <<< "$request" > $file
    if [ "$signer" = kubernetes.io/kubelet-serving ] && [[ $user =~ ^\"system:node:([a-z0-9.-]+)\"$ ]]; then
      node=${BASH_REMATCH[1]}
      [ -n "$reported" ] || reported=$(reported_addresses)
      objection=$(serving_objection $file "$node" "$reported" "$@")
    elif [ "$signer" = kubernetes.io/kube-apiserver-client-kubelet ] && [[ $user =~ ^\"system:bootstrap:([a-z0-9]{6})\"$ ]]; then
      node=${node_of_token[${BASH_REMATCH[1]}]:-}
      [ -n "$node" ] || continue
      objection=$(has_subject_of_node $file "$node" || echo "it has the wrong subject")
    else
      continue
    fi
    if [ -n "$objection" ]; then
      echo "The CSR $name of $node was not approved, because $objection."
    else
      call_api certificate approve "$name" > /dev/null && echo "Approved the CSR $name of $node."
    fi
  done <<< "$pending"
}
