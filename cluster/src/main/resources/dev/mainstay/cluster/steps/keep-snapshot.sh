# Takes a verified snapshot of this host's member and saves it under /var/lib/mainstay/backup. $1: the ID of the change that follows.
# Prints the path of the snapshot.
# Needs: backup-keys snapshot step-lock
one_at_a_time
kept=/var/lib/mainstay/backup/etcd-$1
[ ! -s "$kept/before.db.json" ] || { echo "$kept/before.db"; exit 0; }
make_scratch
take_snapshot
describe_snapshot > "$scratch/snapshot.db.json"
mkdir -p -m 700 /var/lib/mainstay/backup "$kept"
sync -d "$scratch/snapshot.db"
mv "$scratch/snapshot.db" "$kept/before.db"
if [ -s "$scratch/encryption.yaml" ]; then
  (umask 077 && emit_encryption_keys "$scratch/encryption.yaml" > "$kept/before.db.pki")
  sync -d "$kept/before.db.pki"
fi
mv "$scratch/snapshot.db.json" "$kept/before.db.json"
sync -f "$kept"
case $1 in before-upgrade* | during-upgrade*)
  # each upgrade leaves one, and each run that goes on with it another, which must not push out the first
  find /var/lib/mainstay/backup -maxdepth 1 -name "etcd-${1%%-*}-upgrade-*" -printf '%T@ %p\n' | sort -rn | tail -n +4 | cut -d' ' -f2 | xargs -r rm -rf
  ;;
esac
echo "$kept/before.db"
