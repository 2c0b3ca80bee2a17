# Prints "no" if this master has not joined etcd. Changes nothing.
[ -e /etc/kubernetes/manifests/etcd.yaml ] || [ -d /var/lib/etcd/member ] || echo no
