#!/bin/bash
# Takes a verified snapshot of this master's etcd member and keeps the newest ones, each with its metadata. If the cluster file specifies
# them, it encrypts the snapshot to the recipients and uploads it to the bucket. mainstay-etcd-backup.timer runs this script with --due,
# which skips the snapshot while the last one is fresh, for example after a reboot.
# Written by Mainstay; changes are undone by the next apply.
set -eu
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/lib/mainstay/tools/bin LC_ALL=C
umask 077
every=@EVERY@
keep=@KEEP@
recipients="@RECIPIENTS@"
die() { echo "$1" >&2; exit "${2:-1}"; }
fail() { die "$2" "${3:-1}"; }
etcdctl_here() {
  etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/kubernetes/pki/etcd/ca.crt \
    --cert /etc/kubernetes/pki/etcd/server.crt --key /etc/kubernetes/pki/etcd/server.key "$@"
}
# Needs: node authorities backup-keys etcd-state metrics snapshot etcd/bucket etcd/upload
# not a master yet, or no longer
[ "$(cat /etc/mainstay/stage 2> /dev/null)" = provisioned ] || exit 0
backups=/var/lib/mainstay/etcd-backups
# When this run began; its own snapshot is named by it anew.
now=$(date -u +%Y%m%dT%H%M%SZ)
# The snapshots that this master took itself, whole or not, the oldest first. Not what else lies here, as copies of other
# masters' do. One of a time to come was taken before now all the same, by a clock that was ahead: it counts as older than all.
own() {
  local mine
  mine=$(identity cluster)-$(identity node)-
  find $backups -maxdepth 1 -regextype posix-extended -regex "$backups/${mine}[0-9]{8}T[0-9]{6}Z\.db(\.age)?(\.json|\.pki)?" | sed -E 's/\.(json|pki)$//' | sort -u |
    awk -v last="$backups/$mine$now.db.age" '$0 > last { print; next } { past[++n] = $0 } END { for (i = 1; i <= n; i++) print past[i] }'
}
# The descriptions of those that are whole; not of those that a power cut tore.
good() {
  own | while read -r snapshot; do
    [ ! -f "$snapshot" ] || ! grep -qs '"sha256":"[0-9a-f]\{64\}"}$' "$snapshot.json" || echo "$snapshot.json"
  done
}
newest() { good | tail -n 1; }
taken() { date -d "$(sed -n 's/.*"at":"\([^"]*\)".*/\1/p' "$1")" +%s; }
# The metrics. $1: 1 if this try went well.
gauges() {
  local last labels
  last=$(newest)
  labels="cluster=\"$(identity cluster)\",node=\"$(identity node)\""
  gauge() { printf '# HELP %s %s\n# TYPE %s gauge\n%s{%s} %s\n' "$1" "$2" "$1" "$1" "$labels" "$3"; }
  if [ -n "$last" ]; then
    gauge mainstay_etcd_backup_last_success_seconds "When the last verified backup on this master was taken." "$(taken "$last")"
    gauge mainstay_etcd_backup_size_bytes "How large it is." "$(number_of size < "$last")"
    gauge mainstay_etcd_backup_keys "How many keys it holds." "$(number_of keys < "$last")"
    gauge mainstay_etcd_backup_revision "At which revision of etcd it was taken." "$(number_of revision < "$last")"
  fi
  gauge mainstay_etcd_backup_kept "How many verified backups are kept on this master." "$(good | wc -l)"
  gauge mainstay_etcd_backup_last_try_ok "1 if the last try made a verified backup, 0 if it failed." "$1"
  gauge mainstay_etcd_backup_last_try_seconds "When the last try ended." "$(date +%s)"
  [ -s $upload_state ] || return 0
  gauge mainstay_etcd_backup_upload_last_try_ok "1 if the last upload to the bucket succeeded, 0 if it failed." "$(cut -d' ' -f1 $upload_state)"
  [ "$(last_upload)" = - ] || gauge mainstay_etcd_backup_upload_last_success_seconds "When the newest backup in the bucket was taken." "$(last_upload)"
}
# Publishes the metrics. $1: 1 if this attempt succeeded.
metrics() { publish_metrics mainstay-etcd-backup "$(gauges "$1")"; }
recipients_json="\"recipients\":[\"${recipients// /\",\"}\"]"
# Whether the backup with metadata file $1 is encrypted as a new one would be.
has_recipients() { if [ -n "$recipients" ]; then grep -qF "$recipients_json" "$1"; else [[ $1 != *.age.json ]]; fi; }
# Moves file $1 into the backup directory as $2. It is on disk before it has that name.
store() {
  mv "$1" "$backups/$2.part"
  sync -d "$backups/$2.part"
  mv "$backups/$2.part" "$backups/$2"
}
# Encrypts standard input to file $1.
encrypt() { /usr/local/lib/mainstay/tools/libexec/age --recipients-file <(tr ' ' '\n' <<< "$recipients") --output "$1"; }
# A disk that is full or damaged makes the run fail before it has a scratch directory, whose trap replaces this one.
trap '[ $? = 0 ] || metrics 0' EXIT
mkdir -p -m 700 $backups
# one run at a time
exec 5< $backups
flock 5
now=$(date -u +%Y%m%dT%H%M%SZ) # the lock may have taken long
if [ "${1:-}" = --due ] && [ -n "$(newest)" ] && has_recipients "$(newest)"; then
  age=$(($(date +%s) - $(taken "$(newest)")))
  if [ $age -ge 0 ] && [ $age -lt $((every / 2)) ]; then
    fresh=$(newest)
    echo "no backup is due, because the last one is recent: $fresh"
    [ -e $bucket_settings ] || [ -e $upload_state ] || exit 0
    # Its upload may have failed.
    make_scratch
    try_upload "${fresh%.json}" --due
    metrics "$(awk '/^mainstay_etcd_backup_last_try_ok/ {print $2}' /var/lib/mainstay/metrics/mainstay-etcd-backup.prom 2> /dev/null | grep . || echo 1)"
    exit $upload_status
  fi
fi
# not in the middle of a step of an apply
if [ -e /run/mainstay/step.lock ]; then flock -s -w 600 /run/mainstay/step.lock true || true; fi
make_scratch
trap 'rm -rf "$scratch"; [ -n "${done:-}" ] || metrics 0' EXIT
rm -f $backups/*.part
take_snapshot
now=$(date -u +%Y%m%dT%H%M%SZ)
name=$(identity cluster)-$(identity node)-$now.db
emit_encryption_keys "$scratch/encryption.yaml" > "$scratch/keys"
if [ -n "$recipients" ]; then
  name=$name.age fields=''
  rm -rf "$scratch/restored"
  if has_ca_keys; then
    emit_rebuild_keys >> "$scratch/keys"
    fields='"caKeys":true,'
  fi
  encrypt "$scratch/snapshot.age" < "$scratch/snapshot.db"
  encrypt "$scratch/keys.age" < "$scratch/keys"
  describe_snapshot "$fields\"encrypted\":{$recipients_json,\"sha256\":\"$(sha256sum < "$scratch/snapshot.age" | cut -d' ' -f1)\"}," > "$scratch/metadata"
  store "$scratch/snapshot.age" "$name"
  store "$scratch/keys.age" "$name.pki"
else
  describe_snapshot > "$scratch/metadata"
  store "$scratch/snapshot.db" "$name"
  [ ! -s "$scratch/encryption.yaml" ] || store "$scratch/keys" "$name.pki"
fi
store "$scratch/metadata" "$name.json"
sync -d $backups
oldest=
[ "$(good | wc -l)" -lt "$keep" ] || oldest=$(good | tail -n "$keep" | head -n 1)
# also one whose description is torn or missing; the one just made is the newest, and stays
own | while read -r old; do
  [ -n "$oldest" ] && [ "$old.json" != "$oldest" ] || break
  # first what makes it a backup
  rm -f "$old.json"
  rm -f "$old" "$old.pki"
done
# The backups of former masters are kept until this one has taken a full set since it received them.
[ -z "$oldest" ] || find $backups -path "$backups/inherited/*" -mmin +$((keep * every / 60)) -delete
echo "$backups/$name: $(cat "$backups/$name.json")"
try_upload "$backups/$name" "${1:-}"
metrics 1
done=yes
# systemd retries a failed run.
exit $upload_status
