# Runs etcdctl and kubectl with this master's credentials.
etcdctl_here() { etcdctl_at https://127.0.0.1:2379 "$@"; }
# Asks the members $1, separated by commas.
etcdctl_at() {
  etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/server.crt \
    --key /etc/kubernetes/pki/etcd/server.key --endpoints "$@"
}
kubectl_here() { kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://127.0.0.1:6443 "$@"; }
