# Detects admission webhooks that block new pods.
# Names an admission webhook that lets no new pod into namespace $3 on node $1, as nobody answers it. $2 as above. It is asked by a
# dry run, for the one kind of pod that a kubelet may create.
silent_webhook() {
  local uid
  uid=$("$2" --request-timeout 5s get node "$1" -o 'jsonpath={.metadata.uid}' 2> /dev/null) || return 0
  {
    "$2" --request-timeout 35s create --dry-run=server --validate=false -f - 2>&1 > /dev/null <<EOF || true
apiVersion: v1
kind: Pod
metadata:
  name: mainstay-dry-run-$1
  namespace: $3
  annotations: {kubernetes.io/config.mirror: mainstay}
  ownerReferences: [{apiVersion: v1, kind: Node, name: $1, uid: $uid, controller: true}]
spec: {nodeName: $1, hostNetwork: true, containers: [{name: pause, image: pause}]}
EOF
  } | sed -n 's/.*failed calling webhook "\([^"]*\)".*/\1/p;T;q'
}
