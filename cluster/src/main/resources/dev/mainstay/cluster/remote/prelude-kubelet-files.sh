# The files that kubeadm writes and the kubelet reads.
# What kubelet reads and kubeadm wrote, with its sha256; other static pods are the owner's. Mainstay remembers it, and a copy of each file,
# whenever it has changed something there, so that a change of somebody else shows.
kubelet_reads() { sha256sum /etc/kubernetes/manifests/{etcd,kube-{apiserver,controller-manager,scheduler}}.yaml /var/lib/kubelet/config.yaml 2> /dev/null || true; }
kubelet_read=/var/lib/mainstay/kubelet-read
