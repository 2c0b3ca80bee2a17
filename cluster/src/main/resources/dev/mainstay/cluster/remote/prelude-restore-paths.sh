# The paths that an etcd restore uses.
# A restore of this host's member, in stages that a later run finds: prepared, stopped, swapped, started, done.
restores=/var/lib/mainstay/etcd-restore
fresh=/var/lib/etcd/mainstay-restored
hold=/etc/systemd/system/kubelet.service.d/50-mainstay-etcd.conf
