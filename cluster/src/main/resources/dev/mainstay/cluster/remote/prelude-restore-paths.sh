# The paths that an etcd restore uses.
# The restore of this host's member records its stage, so that a later run can resume: prepared, stopped, swapped, started, done.
restores=/var/lib/mainstay/etcd-restore
fresh=/var/lib/etcd/mainstay-restored
hold=/etc/systemd/system/kubelet.service.d/50-mainstay-etcd.conf
