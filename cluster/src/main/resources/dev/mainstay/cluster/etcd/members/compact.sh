# Lets etcd forget old revisions, so that their space can be used again; also where its database is full and takes no changes.
# Needs: clients etcd-state
revision=$(etcdctl_here endpoint status --command-timeout 10s -w json | number_of revision)
[ -n "$revision" ] || die "etcd does not respond on this host" 75
# the last ones stay for lists and watches that are under way
revision=$((revision - 1000))
[ $revision -gt 0 ] || exit 0
said=$(etcdctl_here compact $revision --command-timeout 5m 2>&1) || case $said in
  *'has been compacted'*) ;; # further than that already
  *) die "$said" ;;
esac
echo "compacted up to revision $revision"
