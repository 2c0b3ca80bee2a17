# Uploads a master's scheduled backup and deletes old ones from the bucket. This prelude is part of the backup script on masters, which sets
# $every, $keep and $recipients_json.
#
# The masters do not coordinate. Time is divided into intervals of $every seconds, and a master skips its upload if another master has
# already uploaded a backup in the same interval. A backup consists of CLUSTER-ID-TIME-NODE.db.age and its .pki and .json files. The .json
# file is written last and deleted first, so it marks a complete backup.
# Needs: backup-keys etcd/bucket
# Converts 20260131T120000Z to seconds since the epoch.
seconds_of() { date -u -d "${1:0:8} ${1:9:2}:${1:11:2}:${1:13:2}" +%s; }
# Lists the objects that belong to this cluster's backups in $bucket_work/objects. Lists the complete backups in $bucket_work/complete, the
# newest first, as "NAME SECONDS NODE".
list_uploads() {
  local name rest seconds
  bucket_list "$bucket_own" > "$bucket_work/all"
  grep -E "^${bucket_own}[0-9]{8}T[0-9]{6}Z-[a-z0-9-]+\.db\.age(\.json|\.pki)?$" "$bucket_work/all" | sort -ru > "$bucket_work/objects"
  sed -E 's/\.(json|pki)$//' "$bucket_work/objects" | sort -r | uniq -c | awk '$1 == 3 {print $2}' | while read -r name; do
    rest=${name#"$bucket_own"}
    rest=${rest%.db.age}
    if seconds=$(seconds_of "$rest" 2> /dev/null); then echo "$name $seconds ${rest#*-}"; fi
  done > "$bucket_work/complete"
}
# Prints the name of the newest backup in the bucket that is either backup $1, or one that another master took in the same interval.
equivalent_upload() {
  awk -v name="$1" -v every="$every" -v seconds="$(seconds_of "${1#"$bucket_own"}")" -v node="$(identity node)" '
    $1 == name || ($3 != node && int($2 / every) == int(seconds / every)) { print $1; exit }' "$bucket_work/complete"
}
# Deletes all but the newest $keep backups, and never backup $1. Backups that different masters took in the same interval count as one, so
# masters that upload at the same moment do not shorten the history. Also deletes what interrupted uploads left long ago.
prune_uploads() {
  local name suffix abandoned
  abandoned=$bucket_own$(date -u -d "@$(($(date +%s) - every - 86400))" +%Y%m%dT%H%M%SZ)
  awk -v keep="$keep" -v every="$every" -v newest="$1" -v abandoned="$abandoned" '
    FILENAME == ARGV[1] {
      complete[$1]; interval = int($2 / every)
      if (++taken[interval, $3] > most[interval]) { most[interval]++; counted++ }
      if (counted > keep && $1 != newest) print $1
      next
    }
    { sub(/\.(json|pki)$/, "") }
    !($0 in complete) && $0 < abandoned && !seen[$0]++' "$bucket_work/complete" "$bucket_work/objects" > "$bucket_work/surplus"
  while read -r name; do
    for suffix in .json .pki ''; do
      ! grep -qxF "$name$suffix" "$bucket_work/objects" || bucket_delete "$name$suffix"
    done
  done < "$bucket_work/surplus"
}
# Uploads the encrypted backup $1. With --due as $2, it skips the upload if the bucket is up to date.
upload_backup() {
  local taken=${1%.db.age} name other suffix
  grep -q '"caKeys":true' "$1.json" || die "the backup was not uploaded, because it has no CA keys and cannot rebuild the cluster"
  # Such a backup would keep the other masters from uploading theirs, and push usable ones out of the bucket.
  ! grep -q '"role":"alone"' "$1.json" || die "the backup was not uploaded, because this etcd member had no leader and its data may be outdated"
  [ ! -e /etc/kubernetes/pki/signing-ca.pem ] || die "the backup was not uploaded, because it cannot rebuild the cluster while a CA rotation is unfinished"
  open_bucket $bucket_settings "$scratch"
  name=$bucket_own${taken##*-}-$(identity node).db.age
  list_uploads
  other=$(equivalent_upload "$name")
  if [ "$2" = --due ] && [ -n "$other" ] && bucket_get "$other.json" && grep -qF "$recipients_json" "$bucket_work/response"; then
    echo "the bucket already has a backup for this interval"
  else
    for suffix in '' .pki .json; do bucket_put "$1$suffix" "$name$suffix"; done
    list_uploads
    grep -q "^$name " "$bucket_work/complete" || die "the bucket does not list $name after the upload"
    echo "uploaded $bucket_url/$bucket_prefix$name"
  fi
  awk 'NR == 1 {print $2}' "$bucket_work/complete" > "$scratch/uploaded"
  prune_uploads "$name"
}
# When the newest backup in the bucket was taken, as far as this master knows; - if it knows of none.
last_upload() { cut -d' ' -f2 $upload_state 2> /dev/null | grep . || echo -; }
# Calls upload_backup if there is a bucket, and records the outcome. Sets $upload_status to its exit status.
try_upload() {
  local last
  upload_status=0
  [ -e $bucket_settings ] || { rm -f $upload_state; return 0; }
  # In a condition, the subshell would ignore "set -e".
  set +e
  (set -e; upload_backup "$@") 2> "$scratch/upload-error"
  upload_status=$?
  set -e
  cat "$scratch/upload-error" >&2
  last=$(cat "$scratch/uploaded" 2> /dev/null || last_upload)
  echo "$((upload_status == 0)) $last $(tail -n 1 "$scratch/upload-error")" > $upload_state.new
  mv -f $upload_state.new $upload_state
}
