#!/bin/bash
# Takes a verified snapshot of this master's etcd member and keeps the newest ones, each with its metadata. If the cluster file specifies
# them, it encrypts the snapshot to the recipients and uploads it to the bucket. mainstay-etcd-backup.timer runs this script with --due,
# which skips the snapshot while the last one is fresh, for example after a reboot.
# Written by Mainstay; changes are undone by the next apply.
set -eu
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/lib/mainstay/tools/bin LC_ALL=C
umask 077
every=86400
keep=3
recipients=""
die() { echo "$1" >&2; exit "${2:-1}"; }
fail() { die "$2" "${3:-1}"; }
etcdctl_here() {
  etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/kubernetes/pki/etcd/ca.crt \
    --cert /etc/kubernetes/pki/etcd/server.crt --key /etc/kubernetes/pki/etcd/server.key "$@"
}
# What this host is as a node, and its static pods. These never by name alone: pods may well have an etcd or an apiserver of
# their own.
# The text called $1 in /etc/mainstay/node.json; nothing where there is none.
identity() { sed -n "s/.*\"$1\":\"\([^\"]*\)\".*/\1/p" /etc/mainstay/node.json 2> /dev/null || true; }
# The ids of the running containers of static pod $1.
static_containers() { timeout 20 crictl ps -q --state running --label "io.kubernetes.container.name=$1" --label io.kubernetes.pod.namespace=kube-system; }
# The process of static pod $1; nothing where it does not run.
static_process() {
  local pid
  # the kernel keeps 15 letters of a name; a static pod's id has no dashes, and nobody can choose his own control group
  for pid in $(pgrep -x "${1:0:15}"); do
    if grep -qE 'pod[0-9a-f]{32}([^0-9a-f]|$)' "/proc/$pid/cgroup" 2> /dev/null; then
      echo "$pid"
      return 0
    fi
  done
}
# Prints the CA and service account files that a host needs to become a master of this cluster, one "MODE PATH BASE64" line for each. The
# whole output is secret.
emit() {
  [ -s "$2" ] || die "this master is missing $2, so it cannot provide the keys for another master; the cluster may use an external CA" 6
  printf '%s %s %s\n' "$1" "$2" "$(base64 -w0 < "$2")"
}
emit_authorities() {
  local name
  for name in ca front-proxy-ca etcd/ca; do
    emit 644 /etc/kubernetes/pki/$name.crt
    emit 600 /etc/kubernetes/pki/$name.key
  done
  emit 600 /etc/kubernetes/pki/sa.key
  emit 644 /etc/kubernetes/pki/sa.pub
}
# The keys that Secrets are encrypted with. The file does not exist if encryption is off.
encryption_config=/etc/kubernetes/pki/encryption/config.yaml
# Copies that file to $1. The copy is empty if the file does not exist.
copy_encryption_config() { (umask 077 && if [ -e $encryption_config ]; then cat $encryption_config; fi > "$1"); }
# Whether the copy $1 is still current.
is_encryption_config() { if [ -e $encryption_config ]; then cmp -s "$1" $encryption_config; else [ ! -s "$1" ]; fi; }
# Whether this master has the private key of every CA. It does not if the cluster uses an external CA.
has_ca_keys() { (emit_authorities) > /dev/null 2>&1; }
# Prints the line "cluster ID", and the encryption configuration in file $1 as "MODE PATH BASE64" unless that file is empty or missing.
emit_encryption_keys() {
  echo "cluster $(identity clusterId)"
  [ ! -s "$1" ] || echo "600 $encryption_config $(base64 -w0 < "$1")"
}
# Prints what else a rebuild without masters needs: the domain, the CA keys, the manifests with the cluster's settings, and the API server's files.
emit_rebuild_keys() {
  local component file
  [ ! -e /etc/kubernetes/admin.conf ] || sed -n 's|^ *server: https://api\.\(.*\):7443$|domain \1|p' /etc/kubernetes/admin.conf
  emit_authorities
  for component in kube-apiserver kube-controller-manager etcd; do emit 600 /etc/kubernetes/manifests/$component.yaml; done
  [ ! -s /etc/kubernetes/pki/cross-ca.pem ] || emit 644 /etc/kubernetes/pki/cross-ca.pem
  for file in /etc/mainstay/apiserver/*; do [ ! -s "$file" ] || emit 600 "$file"; done
}
# The whole number called $1 in the JSON that is read; nothing where there is none.
number_of() { sed -n "s/.*\"$1\":\(-\{0,1\}[0-9][0-9]*\).*/\1/p" | head -n 1; }
# Whether an etcd serves the data of this host: its static pod runs, or somebody else has its database locked.
etcd_runs() {
  [ -z "$(static_process etcd)" ] || return 0
  [ -e /var/lib/etcd/member/snap/db ] && ! flock -n -s /var/lib/etcd/member/snap/db true
}
# Publishes Prometheus metrics for the textfile collector of node_exporter.
# Writes the metrics $2 to $1.prom in Mainstay's directory, and in the collector's usual directories if they exist.
publish_metrics() {
  local directory new
  mkdir -p -m 755 /var/lib/mainstay/metrics
  for directory in /var/lib/mainstay/metrics /var/lib/prometheus/node-exporter /var/lib/node_exporter/textfile_collector; do
    [ -d $directory ] || continue
    # The directory may belong to a service account, which could create a symbolic link at any time. So only a new file is written to.
    new=$directory/.$1.new
    rm -f "$new" && (umask 022 && dd of="$new" conv=excl status=none <<< "$2") && mv -fT "$new" "$directory/$1.prom" ||
      echo "cannot write the metrics to $directory" >&2
  done
}
# Creates the directory $scratch, which is deleted when this process exits. Also deletes those of processes that were killed.
make_scratch() {
  local root=/var/lib/mainstay/etcd-scratch old
  mkdir -p -m 700 $root
  exec 6> $root/.lock
  flock 6
  for old in $root/*/; do
    [ ! -d "$old" ] || flock -n "$old" rm -rf "$old" || true
  done
  scratch=$(mktemp -d $root/XXXXXX)
  exec 7< "$scratch"
  flock 7
  exec 6>&-
  trap 'rm -rf "$scratch"' EXIT
}
# Fails unless directory $1 has space for $2 bytes plus 256 MiB, because etcd stops on a full disk.
need_room() {
  local free
  free=$(df -PB1 "$1" | awk 'NR == 2 {print $4}')
  [ "$free" -gt $(($2 + 268435456)) ] || die "No space left on device: $1 has $((free / 1048576)) MiB free, $(($2 / 1048576 + 256)) are needed"
}
# Restores snapshot $1 into $scratch/restored. etcdutl verifies the checksum at the end of the snapshot. A temporary etcd then serves the
# data in its own network namespace. Sets $revision, $keys (their number), $hash (of all keys and values) and $compacted (the revision of
# the last compaction).
restore_into_scratch() {
  local said server
  rm -rf "$scratch/restored"
  if ! etcdutl snapshot restore "$1" --data-dir "$scratch/restored" > "$scratch/said" 2>&1; then
    case $(cat "$scratch/said") in
      *'expected sha256'*) fail snapshot-verification-failed "the snapshot is damaged: its content does not match its checksum" 65 ;;
      *'missing hash'*) fail snapshot-verification-failed "the snapshot is truncated: the checksum at its end is missing" 65 ;;
    esac
    die "the snapshot cannot be restored: $(tail -n 1 "$scratch/said")" 65
  fi
  said=$(etcdutl snapshot status "$scratch/restored/member/snap/db" -w json 2>&1) || die "the restored snapshot cannot be read: $said" 65
  revision=$(printf '%s' "$said" | number_of revision)
  # Use the binary of the running member. "etcdutl hashkv" is no alternative, because it panics on keys that have a lease.
  server=$(static_process etcd)
  [ -n "$server" ] || die "etcd must be running on this host to verify a snapshot" 75
  ask_restored "/proc/$server/exe" > "$scratch/answer" 2> "$scratch/said" || fail snapshot-verification-failed "etcd does not start on the restored snapshot: $(tail -n 2 "$scratch/said" "$scratch/etcd.log" 2> /dev/null)" 65
  hash=$(number_of hash < "$scratch/answer")
  compacted=$(number_of compact_revision < "$scratch/answer")
  # Use the server's count. etcdutl counts one key too many if an earlier restore has increased the revision.
  keys=$(sed -n 's/^"Count" : //p' "$scratch/answer")
  [ -n "$revision" ] && [ -n "$keys" ] && [ -n "$hash" ] && [ -n "$compacted" ] || fail snapshot-verification-failed "etcd returned an unexpected response for the restored snapshot: $(cat "$scratch/answer")" 65
}
# Starts the etcd binary $1 on $scratch/restored, and prints its hash and its number of keys at $revision.
ask_restored() {
  unshare -n bash -c '
    set -eu
    ip link set lo up
    cd "$1"
    nice "$2" --name default --data-dir restored --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 \
      --listen-peer-urls http://127.0.0.1:2380 --heartbeat-interval 20 --election-timeout 200 --unsafe-no-fsync --log-level error > etcd.log 2>&1 &
    server=$!
    trap "kill -9 $server" EXIT
    ask() { etcdctl --endpoints http://127.0.0.1:2379 "$@"; }
    tries=0
    # A health check would fail for a database that has reached its quota.
    until ask get health --command-timeout 2s > /dev/null 2>&1; do
      kill -0 $server
      tries=$((tries + 1))
      [ $tries -lt 300 ]
      sleep 0.1
    done
    ask endpoint hashkv --rev "$3" --command-timeout 5m -w json
    ask get "" --from-key --count-only --rev "$3" --command-timeout 1m -w fields
  ' mainstay "$scratch" "$1" "$revision"
}
# Prints the cluster IDs in snapshot $1, one per line. They are part of the stored configuration.
clusters_in() { { grep -a -o '{"clusterId":"[0-9a-f-]\{36\}"' "$1" || true; } | cut -d'"' -f4 | sort -u; }
# Saves a snapshot of this host's member as $scratch/snapshot.db and verifies it. A test restore must have the same hash and number of keys
# as the running member at the snapshot's revision, and no other member may report a different hash. Sets $members to the number of members
# with that hash. If Secrets are encrypted, $scratch/encryption.yaml has the keys that decrypt those in the snapshot.
take_snapshot() {
  local tries=0 size said others
  size=$(etcdctl_here endpoint status -w json 2> /dev/null | number_of dbSize)
  [ -n "$size" ] || die "etcd does not respond on this host" 75
  # Space for the snapshot, the test restore and its write-ahead log of 64 MiB.
  need_room "$scratch" $((size * 2 + 67108864))
  while :; do
    tries=$((tries + 1))
    rm -f "$scratch"/snapshot.db*
    copy_encryption_config "$scratch/encryption.yaml"
    (umask 077; etcdctl_here snapshot save "$scratch/snapshot.db" > "$scratch/said" 2>&1) || die "etcdctl snapshot save failed: $(tail -n 2 "$scratch/said")"
    is_encryption_config "$scratch/encryption.yaml" || die "the encryption keys for Secrets changed while the snapshot was taken" 75
    restore_into_scratch "$scratch/snapshot.db"
    said=$(etcdctl_here endpoint hashkv --rev "$revision" --command-timeout 5m -w json 2> "$scratch/said") || said=
    if [ "$(printf '%s' "$said" | number_of compact_revision)" = "$compacted" ]; then
      break
    fi
    # etcd was compacted in the meantime, which the API server requests every five minutes.
    [ $tries -lt 3 ] || die "the snapshot cannot be compared with the running member at revision $revision: $(tail -n 1 "$scratch/said")"
  done
  [ "$(printf '%s' "$said" | number_of hash)" = "$hash" ] || fail snapshot-verification-failed "the snapshot differs from the data of the running member: at revision $revision its hash is $hash, but the member's is $(printf '%s' "$said" | number_of hash)" 65
  said=$(etcdctl_here get "" --from-key --count-only --consistency=s --rev "$revision" --command-timeout 1m -w fields 2>&1 | sed -n 's/^"Count" : //p')
  [ "$said" = "$keys" ] || fail snapshot-verification-failed "the snapshot differs from the data of the running member: at revision $revision it has $keys keys, but the member has $said" 65
  # Members that have not reached this revision, or were compacted at another one, cannot be compared.
  others=$(etcdctl_here endpoint hashkv --cluster --rev "$revision" --command-timeout 20s -w json 2> /dev/null | sed 's/{"Endpoint"/\n&/g' | grep "\"compact_revision\":${compacted}[,}]") || others=
  [ -z "$others" ] || ! printf '%s\n' "$others" | grep -v -q "\"hash\":$hash," || fail snapshot-verification-failed "the etcd members have different data at revision $revision: $(printf '%s\n' "$others" | sed -n 's/.*"Endpoint":"\([^"]*\)".*"hash":\([0-9]*\),.*/\1 \2/p' | paste -sd,)" 65
  members=$(printf '%s' "$others" | grep -c Endpoint) || true
  [ "$members" -gt 0 ] || members=1
}
# Prints the metadata of $scratch/snapshot.db as one line of JSON. $1: more fields, each followed by a comma.
describe_snapshot() {
  local status leader role=follower more=${1:-}
  [ ! -s "$scratch/encryption.yaml" ] || more+="\"encryptionConfig\":\"$(sha256sum < "$scratch/encryption.yaml" | cut -d' ' -f1)\","
  status=$(etcdctl_here endpoint status -w json 2> /dev/null)
  leader=$(printf '%s' "$status" | number_of leader)
  if [ -z "$leader" ] || [ "$leader" = 0 ]; then
    role=alone
  elif [ "$leader" = "$(printf '%s' "$status" | number_of member_id)" ]; then
    role=leader
  fi
  printf '{"format":1,%s"cluster":"%s","clusterId":"%s","etcdCluster":"%x","from":"%s","role":"%s","at":"%s","etcd":"%s","revision":%s,"compacted":%s,"hash":%s,"keys":%s,"members":%s,"size":%s,"sha256":"%s"}\n' \
    "$more" "$(identity cluster)" "$(identity clusterId)" "$(printf '%s' "$status" | number_of cluster_id)" "$(identity node)" $role "$(date -u +%Y-%m-%dT%H:%M:%SZ)" \
    "$(printf '%s' "$status" | sed -n 's/.*"version":"\([^"]*\)".*/\1/p')" "$revision" "$compacted" "$hash" "$keys" "$members" \
    "$(stat -c %s "$scratch/snapshot.db")" "$(sha256sum < "$scratch/snapshot.db" | cut -d' ' -f1)"
}
# The settings and the credentials, one "KEY VALUE" line each. Only root can read the file.
bucket_settings=/etc/mainstay/etcd-bucket.conf
# The outcome of the last upload: 1 or 0, the time of the newest backup in the bucket or -, and the reason for a failure.
upload_state=/var/lib/mainstay/etcd-upload
# Reads the settings in file $1. $2: a private directory for temporary files.
open_bucket() {
  local key value file
  bucket_work=$2 bucket_ca=''
  while read -r key value; do
    case $key in
      bucket) bucket_url=$value ;;
      prefix) bucket_prefix=$value ;;
      region) bucket_region=$value ;;
      user) bucket_user=$value ;;
      ca) bucket_ca=$2/ca.pem && base64 -d <<< "$value" > "$bucket_ca" ;;
    esac
  done < "$1"
  # The bundled curl knows only where Debian keeps its CA certificates.
  for file in /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt /etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem \
    /etc/ssl/ca-bundle.pem /etc/ssl/cert.pem; do
    [ -n "$bucket_ca" ] || [ ! -s $file ] || bucket_ca=$file
  done
  # The ID keeps a new cluster with the same name from deleting the backups of the old one.
  bucket_own=$(identity cluster)-$(identity clusterId | cut -c1-8)-
}
# Sends a signed request, and saves the response in $bucket_work/response. $1: the action, for the error message. Then curl's arguments.
# The credentials reach curl through a pipe. The host's own curl may be too old to sign requests.
bucket_request() {
  local action=$1 status reason
  shift
  rm -f "$bucket_work/response"
  if status=$(OPENSSL_CONF=/dev/null /usr/local/lib/mainstay/tools/libexec/curl -q -sS -g --noproxy '*' --proto =http,https \
    --config <(printf 'user = "%s"\n' "$bucket_user") --aws-sigv4 "aws:amz:$bucket_region:s3" ${bucket_ca:+--cacert "$bucket_ca"} \
    --connect-timeout 10 --speed-limit 1 --speed-time 60 --retry 2 -o "$bucket_work/response" -w '%{http_code}' "$@" 2> "$bucket_work/error"); then
    [[ $status != 2* ]] || return 0
    # The rest of the response may quote the access key.
    reason="HTTP $status$(sed -n 's|.*<Code>\([A-Za-z0-9]*\)</Code>.*| \1|p' "$bucket_work/response" 2> /dev/null | head -n 1)"
  else
    reason=$(grep '^curl: ' "$bucket_work/error" || cat "$bucket_work/error")
    reason=${reason##*$'\n'}
  fi
  fail bucket-request-failed "cannot $action $bucket_url/$bucket_prefix: $reason"
}
# Uploads file $1 as object $2. The server verifies both checksums; buckets with Object Lock require the second one.
bucket_put() {
  local sha256 md5
  sha256=$(sha256sum < "$1" | cut -d' ' -f1)
  md5=$(printf '%b' "$(md5sum < "$1" | cut -c1-32 | sed 's/../\\x&/g')" | base64)
  bucket_request "write to" -T "$1" -H "x-amz-content-sha256: $sha256" -H "Content-MD5: $md5" "$bucket_url/$bucket_prefix$2"
}
bucket_get() { bucket_request "read from" "$bucket_url/$bucket_prefix$1"; }
bucket_delete() { bucket_request "delete from" -X DELETE "$bucket_url/$bucket_prefix$1"; }
# Prints the names of the objects that start with $1, without the bucket's prefix.
# curl before 8.19 signs a plus sign in a query incorrectly, and continuation tokens contain them. A page therefore starts after a plain name.
bucket_list() {
  local after='' last
  while :; do
    bucket_request list --url-query list-type=2 --url-query "prefix=$bucket_prefix$1" ${after:+--url-query "start-after=$bucket_prefix$after"} "$bucket_url"
    grep -q '<ListBucketResult' "$bucket_work/response" || fail bucket-request-failed "cannot list $bucket_url/$bucket_prefix: the response is not an S3 listing"
    grep -o "<Key>${bucket_prefix}[^<]*" "$bucket_work/response" | cut -c$((${#bucket_prefix} + 6))- | tee "$bucket_work/page"
    grep -q '<IsTruncated>true<' "$bucket_work/response" || break
    last=$(sed -n '\|^[A-Za-z0-9._/-]*$|p' "$bucket_work/page" | tail -n 1)
    [ "${last:-$after}" != "$after" ] || fail bucket-request-failed "cannot list $bucket_url/$bucket_prefix: the listing does not advance to its next page"
    after=$last
  done
}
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
