# Gives this master back what it had before restore $1, and starts it; only where no master was started on restored data. Then the full
# names of the masters that begin before this one.
# Needs: etcd-state restore restore-paths step-lock
one_at_a_time
read_stage
[ "$restore" = "$1" ] || exit 0
case $stage in
  started | done) die "this master already runs with the restored data" ;;
  swapped | stopped)
    aside=/var/lib/etcd/mainstay-aside-$1
    if [ -d "$aside/member" ]; then
      ! etcd_runs || die "etcd is still running; no data was moved"
      if [ -e /var/lib/etcd/member ]; then
        mkdir -p -m 700 $fresh
        mv -T /var/lib/etcd/member $fresh/member
      fi
      mv -T "$aside/member" /var/lib/etcd/member
      rmdir "$aside"
      sync -f /var/lib/etcd
    fi
    [ ! -e "$restores/encryption-$1.previous" ] || install_encryption_config "$restores/encryption-$1.previous"
    ;;
esac
remove_hold
await_members "${@:2}"
systemctl start kubelet.service
rm -rf $fresh $restores/snapshot.db "$restores/encryption-$1".*
rm -f $restores/state
echo undone
