# Prepares the first etcd member of a cluster, before the kubelet starts it.
# Needs: files manifests
etcd_manifest=/etc/kubernetes/manifests/etcd.yaml
# kubeadm lets the first member create a cluster. If that member ever lost its data, for example because a disk was not mounted, it would
# create an empty cluster, and kubelets would then stop all their pods.
forbid_new_etcd_cluster() {
  # The kubelet reads every file in the directory of the manifests.
  (umask 077 && sed 's/^\( *- \)--initial-cluster=.*/&\n\1--initial-cluster-state=existing/' $etcd_manifest > /etc/kubernetes/etcd.mainstay-new)
  replace_file $etcd_manifest /etc/kubernetes/etcd.mainstay-new
}
# Creates the data of a new cluster by running etcd once, in a container without a network. Changing the manifest of a running member
# instead would restart etcd and the API server.
create_etcd_data() {
  local flags pid container=mainstay-etcd-init log=/var/lib/mainstay/log/etcd-init.log
  mapfile -t flags < <(sed -nE 's/^ *- (--(name|data-dir|wal-dir|initial-cluster|initial-cluster-token)=)/\1/p' $etcd_manifest)
  # A run that was killed may have left the container behind.
  ctr -n k8s.io tasks rm -f $container > /dev/null 2>&1 || true
  ctr -n k8s.io containers rm $container > /dev/null 2>&1 || true
  : > $log
  timeout -k 30 120 ctr -n k8s.io run --rm --cgroup '' --mount type=bind,src=/var/lib/etcd,dst=/var/lib/etcd,options=rbind:rw \
    "$(manifest_images $etcd_manifest)" $container etcd "${flags[@]}" --heartbeat-interval=10 --election-timeout=100 \
    --initial-advertise-peer-urls="$(sed -n 's/^ *- --initial-cluster=[^=]*=//p' $etcd_manifest)" \
    --listen-peer-urls=http://127.0.0.1:2380 --{listen,advertise}-client-urls=http://127.0.0.1:2379 < /dev/null >> $log 2>&1 &
  pid=$!
  until grep -q 'ready to serve client requests' $log; do
    kill -0 $pid 2> /dev/null || die "etcd could not create its data: $(tail -n 3 $log | cut -c1-500)"
    sleep 0.1
  done
  kill $pid || true
  wait $pid || true
}
