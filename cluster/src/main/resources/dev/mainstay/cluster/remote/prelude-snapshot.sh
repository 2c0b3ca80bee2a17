# Takes and verifies etcd snapshots. A snapshot contains every Secret of the cluster, so directories have mode 700 and files 600.
# This prelude is also part of the backup script on masters.
# Needs: backup-keys clients etcd-state node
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
