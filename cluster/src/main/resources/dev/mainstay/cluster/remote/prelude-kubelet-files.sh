# The files that kubeadm writes and the kubelet reads.
# Prints the SHA-256 of each file that kubeadm wrote and the kubelet reads. Other static pods belong to the host's owner. Whenever Mainstay
# changes these files, it records this output and a copy of each file, so that it can detect manual edits.
kubelet_reads() { sha256sum "${kubelet_files[@]}" 2> /dev/null || true; }
kubelet_files=(/etc/kubernetes/manifests/{etcd,kube-{apiserver,controller-manager,scheduler}}.yaml /var/lib/kubelet/config.yaml)
kubelet_read=/var/lib/mainstay/kubelet-read
