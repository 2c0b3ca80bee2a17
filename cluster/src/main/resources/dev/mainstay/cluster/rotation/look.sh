# Prints the state of this node's CA rotation, one "KEY VALUE" per line. Changes nothing, and prints no key. $1: "tokens" to list the
# Secrets that contain a service account token.
# Needs: clients expiry failed-reads health node-names rotation/state
stop_on_failed_reads
[ ! -e /run/mainstay/step.lock ] || flock -s -w 600 /run/mainstay/step.lock true || fail host-busy "a step of an earlier run is still running on this host"
echo "stage $(cat /etc/mainstay/stage 2> /dev/null)"
echo "machine-id $(cat /etc/machine-id)"
[ -s $pki/ca.crt ] || exit 0
echo "ca $(base64 -w0 < $pki/ca.crt)"
if [ -d $rotation ]; then
  for generation in old new; do echo "$generation $(base64 -w0 < $rotation/$generation/ca.crt)"; done
  for aspect in trust signer kubelet; do echo "$aspect $(cat $rotation/$aspect)"; done
  [ ! -e $rotation/new/sa.key ] || { echo "service-account-key yes"; set -- tokens; }
fi
server=/var/lib/kubelet/pki/kubelet-server-current.pem
[ ! -s $server ] || echo "kubelet-server $(certificate_in $server | base64 -w0)"
[ -f /etc/kubernetes/manifests/kube-apiserver.yaml ] || exit 0
cluster_nodes | sed 's/^[^ ]*/node/'
for ca in "${all_cas[@]}"; do [ -s "$pki/$ca.key" ] || echo "lacks $pki/$ca.key"; done
command -v openssl > /dev/null || echo "lacks openssl"
sed 's/^/user /' /var/lib/mainstay/user-certificates 2> /dev/null || true
[ "$1" != tokens ] || kubectl_here --request-timeout 20s get secrets -A --field-selector type=kubernetes.io/service-account-token \
  -o 'jsonpath={range .items[*]}token {.metadata.namespace}/{.metadata.name}{"\n"}{end}' || [ -d $rotation ] || ! api_serves
