# The part of automatic renewal that masters do for all kubelets. Every master does it, because the steps are idempotent.
# Needs: certificates/recovery-token certificates/reported clients node-names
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
# Nodes write CSRs, so whatever parses one must not be able to read this master's keys.
unprivileged() { env -i "$(command -v chroot)" --userspec=65534:65534 --groups=65534 / "$@"; }
# Approves the CSR $1 of the node $2, unless there is the objection $3.
decide() {
  if [ -n "$3" ]; then
    echo "The CSR $1 of $2 was not approved, because $3."
  else
    call_api certificate approve "$1" > /dev/null && echo "Approved the CSR $1 of $2."
  fi
}
# Prints the input of the class ReviewRequests. $@: the pod and Service networks.
print_requests() {
  echo "requests $(call_api get --raw /apis/certificates.k8s.io/v1/certificatesigningrequests)"
  cluster_nodes | awk '{print "node", $2, $1}'
  # The configuration of the local proxy lists the API servers of the other masters.
  { own_name; sed -n 's/.*@\([^ ]*\):6443.*/\1/p' /etc/mainstay/haproxy.cfg 2> /dev/null || true; } | sed 's/^/master /'
  printf 'network %s\n' "$@"
  # Only clusters with a cloud provider have this file.
  [ ! -e /etc/mainstay/node-ip.sh ] || echo cloud yes
  { base64 -w0 /etc/kubernetes/pki/apiserver.crt; echo; reported_addresses; } | sed 's/^/reported /'
}
# $1: the pending requests, as approve_requests lists them. The other arguments are those of print_requests.
review_serving_requests() {
  local input verdicts name node objection programs=/usr/local/lib/mainstay
  if [ ! -x $programs/java/bin/java ]; then
    grep -qs '^serverTLSBootstrap: true' /var/lib/kubelet/config.yaml || return 0
    die "this master cannot review the requests for serving certificates, because its Java runtime is missing"
  fi
  input=$(print_requests "${@:2}")
  verdicts=$(unprivileged $programs/java/bin/java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xmx256m \
    -cp "$programs/controller/lib/*" dev.mainstay.controller.requests.ReviewRequests <<< "$input")
  [ -z "$verdicts" ] || while read -r name node objection; do
    # Whatever the reviewer prints, it can approve only a node's request for a serving certificate.
    [[ ! $'\n'$1$'\n' =~ $'\nkubernetes.io/kubelet-serving '[^\ ]*" \"system:node:$node\" \"$name\""$'\n' ]] || decide "$name" "$node" "$objection"
  done <<< "$verdicts"
}
# Approves the genuine pending CSRs of kubelets. $1: the output of silent_nodes. $2...: the pod and Service networks.
approve_requests() {
  local pending name signer user request node machine token subject
  local -A node_of_token=()
  # Quoting keeps a user name on its line.
  pending=$(call_api get csr -o go-template='{{range .items}}{{if not .status.conditions}}{{printf "%s %s %q %q\n" .spec.signerName .spec.request .spec.username .metadata.name}}{{end}}{{end}}') || return 1
  [ -n "$pending" ] || return 0
  while read -r node machine; do
    [ -z "$node" ] || { token=$(recovery_token "$node" "$machine"); node_of_token[${token%.*}]=$node; }
  done <<< "$1"
  # A request for a client certificate has only a subject, so this recovery also works on a master without Java.
  while read -r signer request user name; do
    [[ $signer = kubernetes.io/kube-apiserver-client-kubelet && "$user $name" =~ ^\"system:bootstrap:([a-z0-9]{6})\"\ \"([A-Za-z0-9][A-Za-z0-9._-]*)\"$ ]] || continue
    node=${node_of_token[${BASH_REMATCH[1]}]:-} name=${BASH_REMATCH[2]}
    [ -n "$node" ] || continue
    subject=$(base64 -d <<< "$request" | unprivileged "$(command -v openssl)" req -config /dev/null -noout -subject -nameopt RFC2253 2> /dev/null) || true
    decide "$name" "$node" "$([ "$subject" = "subject=CN=system:node:$node,O=system:nodes" ] || echo "it has the wrong subject")"
  done <<< "$pending"
  [[ ! $'\n'$pending =~ $'\nkubernetes.io/kubelet-serving'\ [^\ ]*\ \"system:node: ]] || review_serving_requests "$pending" "${@:2}"
}
