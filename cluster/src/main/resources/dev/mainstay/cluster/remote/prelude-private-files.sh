# The files that a security profile makes accessible only to their owner.
kubelet_private_files=(/etc/systemd/system/kubelet.service /etc/systemd/system/kubelet.service.d/10-kubeadm.conf /var/lib/kubelet/config.yaml)
# This file exists if Mainstay has created the user etcd, which a reset then deletes.
etcd_user_created=/etc/mainstay/etcd-user
