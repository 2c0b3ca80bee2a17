# Takes a snapshot from standard input and restores it beside the data of this host's member, which goes on serving.
# $1: the restore's id, which is also the new cluster's token. $2: the snapshot's sha256. $3: its bytes. $4: this member's
# name. $5: all members, as etcd wants them. $6: by how much the revision grows. $7: the id of the cluster that it must be
# of, or - for a snapshot from before the adoption. Prints the revision that this member will have.
# Needs: clients digest etcd-state etcd/own-ca restore restore-paths snapshot step-lock transfer
one_at_a_time
mkdir -p -m 700 $restores
read_stage
case $restore:$stage in
  "$1":*) echo "prepared before"; exit 0 ;;
  *:started)
    etcdctl_here endpoint health --command-timeout 5s > /dev/null 2>&1 || fail other-restore-unfinished "an earlier restore ($restore) has not finished on this host (stage: $stage)" 6
    # it serves, which nobody noted
    keep_aside "$restore"
    remember_stage "$restore" "$sha256_of_restore" 'done'
    ;;
  *:stopped | *:swapped) fail other-restore-unfinished "an earlier restore ($restore) has not finished on this host (stage: $stage)" 6 ;;
esac
# what comes to nothing must not stay on the disk of an etcd that serves
forget() { rm -rf $fresh $restores/snapshot.db; }
forget
mkdir -p -m 700 /var/lib/etcd
need_room_for_both $restores "$3" /var/lib/etcd $(($3 + 67108864))
id=$1
trap 'forget; rm -f "$restores/encryption-$id.restored"' EXIT
(umask 077; take_bytes "$3" $restores/snapshot.db) || fail transfer-incomplete "the snapshot did not arrive completely" 75
[ "$(digest < $restores/snapshot.db)" = "$2" ] || die "the snapshot was corrupted in transfer (SHA-256 mismatch); nothing was changed" 65
[ "$7" != - ] || contains_own_ca $restores/snapshot.db || die "the snapshot belongs to a cluster with another CA; nothing was changed" 6
found=$(clusters_in $restores/snapshot.db)
[ -z "$found" ] || printf '%s\n' "$found" | grep -qxF "$7" || die "the snapshot belongs to another cluster (ID ${found//$'\n'/ }, not $7); nothing was changed" 6
before=$(etcdutl snapshot status $restores/snapshot.db -w json 2> /dev/null | number_of revision)
[ -n "$before" ] || die "the snapshot cannot be read; nothing was changed" 65
etcdutl snapshot restore $restores/snapshot.db --name "$4" --initial-cluster "$5" --initial-advertise-peer-urls "https://$4:2380" \
  --initial-cluster-token "$1" --bump-revision "$6" --mark-compacted --data-dir $fresh > $restores/log 2>&1 || die "the snapshot cannot be restored: $(tail -n 1 $restores/log)" 65
after=$(etcdutl snapshot status $fresh/member/snap/db -w json 2> /dev/null | number_of revision)
[ "$after" = $((before + $6)) ] || die "the restored member has revision $after instead of $((before + $6)); nothing was changed" 65
sync -f $fresh
install_hold
remember_stage "$1" "$2" prepared
trap - EXIT
echo "$after"
