#!/usr/bin/env bash
# Measures how long a backup pauses a PostgreSQL of 2 GB under pgbench, or compares the backups of 50 and of 5 small claims.
# Usage: bench/backups/run.sh ext4|xfs|claims [ROUNDS]; prints the rows that bench/backups/RESULTS.md keeps.
set -euo pipefail
name=backups-bench
. "$(dirname "$0")/../harness.sh"
. "$root/dev/test-tools.sh"
part=${1:?ext4, xfs or claims} rounds=${2:-3} server='' disk=''
find_s3_server
[ "$part" != xfs ] || find_tool mkfs.xfs xfsprogs "to create a file system with reflinks"
trap '[ -z "$server" ] || kill $server; delete_playground; [ -z "$disk" ] || losetup -d "$disk"; rm -rf "$out"' EXIT
kubectl() { over_ssh m1 "kubectl --kubeconfig /etc/kubernetes/admin.conf $*"; }

fresh_playground --masters 1 --workers 1 --hosts-only
endpoint=$(ip -o route get "$(address w1)" | sed 's/.* src \([^ ]*\) .*/\1/'):9753
mkdir -p "$out/s3/bucket"
rclone --config /dev/null serve s3 "$out/s3" --addr "$endpoint" --auth-key access,secret 2> /dev/null &
server=$!
echo "volumes: {backup: {every: never, keep: 2, password: secret, s3: {url: 'http://$endpoint/bucket', accessKey: access, secretKey: secret}}}" >> "$file"

# One pod writes to each claim once. The claims of a running pod would form one group.
create_claims() {
  local image i
  image=$(kubectl "-n local-path-storage get deployment -o jsonpath='{..annotations.mainstay\.dev/helper-image}'")
  for i in $(seq 55); do
    echo "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: c$i}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}"
    echo ---
  done | sed 's/^{/ {/; 1s/^/---\n/' | kubectl create -f - > /dev/null
  jq -n --arg image "$image" '{apiVersion: "v1", kind: "Pod", metadata: {name: "binder"}, spec: {restartPolicy: "Never",
    containers: [{name: "binder", image: $image, command: ["true"]}],
    volumes: [range(1; 56) | {name: "c\(.)", persistentVolumeClaim: {claimName: "c\(.)"}}]}}' | kubectl create -f - > /dev/null
  kubectl "wait --for jsonpath={.status.phase}=Succeeded --timeout 5m pod/binder" > /dev/null
}
# Each claim gets 100 kB of new data, which is older than the agent's test for a busy volume.
change_claims() {
  over_ssh w1 'for volume in /opt/local-path-provisioner/pvc-*; do head -c 100000 /dev/urandom > $volume/data; done; sleep 11'
}
back_up_claims() {
  local -A numbers=([current]=$(seq 6 55) [baseline]=$(seq 5))
  change_claims
  # shellcheck disable=SC2046,SC2086 # words
  measure "$series.$1" volumes backup $(printf 'default/c%s ' ${numbers[$1]})
}
measure_claims() {
  echo 'addons: {local-storage: {}}' >> "$file"
  run apply --yes --playground $name
  create_claims
  series=first && alternate 1 back_up_claims
  series=second && alternate 1 back_up_claims
  series=later && alternate "$rounds" back_up_claims
  compare first "the first backup"
  compare second "the second backup"
  compare later "a later backup, which deletes an old one"
}

create_database() {
  local scripts=$root/examples/shop/playground archive
  archive=$TOOLS/postgresql-15-$(sha256sum < "$scripts/postgres-image.sh" | cut -c1-12).tar
  [ -e "$archive" ] || bash "$scripts/postgres-image.sh" example.test/postgresql:15 "$archive"
  truncate -s 16G "$out/disk"
  "mkfs.$part" -q "$out/disk"
  disk=$(losetup --find --show --direct-io=on "$out/disk")
  on w1 "mknod /dev/volumes b $(stat -c '%Hr %Lr' "$disk"); mkdir -p /opt/local-path-provisioner; mount /dev/volumes /opt/local-path-provisioner"
  echo "addons: {local-storage: {}, postgres: {manifests: $root/e2e/src/test/resources/dev/mainstay/e2e/postgres/postgres.yaml, images: [$archive]}}" >> "$file"
  run apply --yes --playground $name
  kubectl exec postgres-0 -- pgbench -q -i -s 135 -I dtGvp 2> /dev/null
  kubectl "exec postgres-0 -- psql -Atc \"select 'The database has ' || pg_size_pretty(pg_database_size('postgres'))\"" >&2
  # The container appends the time to a file, so the longest gap in that file is its pause.
  kubectl "exec postgres-0 -- sh -c '(pgbench -n -c 4 -T 3600 & while sleep 0.02; do date +%s.%N >> /tmp/times; done) > /dev/null 2>&1 &'"
}
longest_gap() {
  kubectl "exec postgres-0 -- sh -c 'sleep 0.3; cat /tmp/times; : > /tmp/times'" | awk 'NR > 1 && $1 - last > most {most = $1 - last} {last = $1} END {print most}'
}
current() {
  measure duration volumes backup
  grep -q consistent "$out/log"
}
# The baseline pauses the container for a plain copy, which also uses reflinks where it can.
baseline() {
  over_ssh w1 'cd /opt/local-path-provisioner; id=$(crictl ps -q --name postgres)
    export CONTAINERD_SUPPRESS_DEPRECATION_WARNINGS=true
    ctr -n k8s.io tasks pause $id; cp -a --reflink=auto pvc-* .plain; ctr -n k8s.io tasks resume $id; rm -r .plain'
}
pause() {
  longest_gap > /dev/null
  "$1"
  longest_gap >> "$out/pause.$1"
}
measure_pause() {
  create_database
  alternate "$rounds" pause
  compare pause "$part"
  row duration "the whole backup"
}

if [ "$part" = claims ]; then measure_claims; else measure_pause; fi
