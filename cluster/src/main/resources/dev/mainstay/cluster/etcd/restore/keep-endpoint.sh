# Keeps the cluster's endpoint after the restore of a snapshot from before the adoption. $1: its URL. $2: the version of the nodes.
# Needs: kubeadm/endpoint kubeadm/plain step-lock
one_at_a_time
endpoint=$1
await "the API server on this master is not ready" kubectl_plain -n kube-system get configmap kubeadm-config
stored=$(kubectl_plain -n kube-system get configmap mainstay --ignore-not-found -o name)
[ -z "$stored" ] || exit 0
use_endpoint
# These annotations match no settings, so the next apply stores the settings again.
outdated='mainstay.dev/control-plane: restored, mainstay.dev/kubelet: restored'
settings=$(kubectl_plain -n kube-system get configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}')
[ -z "$daemonset" ] || grep -qxF "kubernetesVersion: $2" <<< "$settings" || outdated+=', mainstay.dev/kube-proxy: restored'
kubectl_plain create --validate=false -f - > /dev/null << EOF
apiVersion: v1
kind: ConfigMap
metadata: {name: mainstay, namespace: kube-system, annotations: {$outdated}}
EOF
