# Runs etcdctl and kubectl with this master's credentials.
etcdctl_here() { etcdctl_at https://127.0.0.1:2379 "$@"; }
# Runs etcdctl against the comma-separated endpoints $1.
etcdctl_at() {
  etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/server.crt \
    --key /etc/kubernetes/pki/etcd/server.key --endpoints "$@"
}
kubectl_here() { kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://127.0.0.1:6443 "$@"; }
