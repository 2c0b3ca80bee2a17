# Makes the kubelet's configuration, and a master's etcd data, accessible only to their owner. Nothing restarts. $1: the node's role. $2:
# etcd if the user etcd is to own the data directory, or -.
# Needs: private-files step-lock
one_at_a_time
chmod 600 "${kubelet_private_files[@]}"
[ "$1" = master ] || exit 0
chmod 700 /var/lib/etcd
[ "$2" = etcd ] || exit 0
if ! getent passwd etcd > /dev/null; then
  touch $etcd_user_created
  group=--user-group
  ! getent group etcd > /dev/null || group=--gid=etcd
  useradd --system $group --no-create-home --home-dir /nonexistent --shell /usr/sbin/nologin etcd
fi
getent group etcd > /dev/null || groupadd --system etcd
# etcd itself keeps running as root, as kubeadm configures it.
chown etcd:etcd /var/lib/etcd
