#!/usr/bin/env bash
# Rebuilds a cluster that has lost all three masters from the newest backup in its bucket. The control machine has only the cluster file, the
# SSH key, the age key and the bucket's credentials.
# Usage: bench/rebuild/run.sh; prints the times that bench/rebuild/RESULTS.md keeps.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/dev/build.sh"
find_tool age-keygen age "to create a key"
find_s3_server
name=rebuild-bench
state=${XDG_DATA_HOME:-$HOME/.local/share}/mainstay/playground/$name
out=$(mktemp -d)
playground() { "$root/mainstay" playground "$1" --name $name "${@:2}"; }
trap 'jobs -p | xargs -r kill 2> /dev/null; playground down > /dev/null 2>&1; rm -rf "$out"' EXIT
quietly() { "$@" > "$out/log" 2>&1 || { tail -n 30 "$out/log"; exit 1; }; }
address() { sed -n "s/^  $1: //p" "$state/cluster.yaml"; }
on() { ssh -i "$state/id_ed25519" -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR "root@$(address "$1")" "${@:2}"; }
kubectl='/usr/local/bin/kubectl --kubeconfig /etc/kubernetes/admin.conf'

playground down > /dev/null 2>&1 || true
quietly playground up --workers 1 --hosts-only
server=$(ip -o route get "$(address m1)" | sed 's/.* src \([^ ]*\).*/\1/'):9750
export S3_KEY=bench S3_SECRET=$RANDOM$RANDOM$RANDOM
mkdir -p "$out/s3/backups" "$out/control"
rclone --config /dev/null serve s3 "$out/s3" --addr "$server" --auth-key "$S3_KEY,$S3_SECRET" 2> "$out/s3.log" &
age-keygen -o "$out/control/etcd.key" 2> /dev/null
cat >> "$state/cluster.yaml" << EOT
etcd:
  backup:
    recipient: $(age-keygen -y "$out/control/etcd.key")
    s3: {url: "http://$server/backups/k8s", accessKey: {env: S3_KEY}, secretKey: {env: S3_SECRET}}
EOT
quietly "$root/mainstay" apply --playground $name --yes
quietly on m1 "$kubectl create secret generic marker --from-literal key=value"
quietly on m2 systemctl start mainstay-etcd-backup.service
on m1 cat /etc/kubernetes/admin.conf | on w1 'cat > /run/admin.conf'

# Replace the masters with empty machines.
sed -i '/^  m[123]: /d' "$state/cluster.yaml"
for master in m1 m2 m3; do quietly playground remove --yes $master; done
for master in m3 m2 m1; do
  line=$(playground add --master $master 2> /dev/null | grep -o "$master: [0-9.]*" | tail -n 1)
  sed -i "/^masters:/a\\  $line" "$state/cluster.yaml"
done
cp "$state/cluster.yaml" "$out/control"
cd "$out/control"

echo "load average at the start: $(cut -d' ' -f1 /proc/loadavg)"
start=$SECONDS
# Reads the Secret through the worker's proxy with the old credentials, once a second.
{
  on w1 'for try in $(seq 600); do /usr/local/bin/kubectl --kubeconfig /run/admin.conf --request-timeout 2s get secret marker && exit; sleep 1; done; exit 1' \
    > /dev/null 2>&1 && echo $((SECONDS - start)) > "$out/served"
} &
probe=$!
quietly "$root/mainstay" etcd restore latest --identity etcd.key --yes --accept-new-host-keys
whole=$((SECONDS - start))
wait $probe
grep -E '^ +[0-9.]+ s  ' "$out/log"
echo "the restored API responds on the worker: $(cat "$out/served") s"
echo "three masters and the worker are verified: $whole s"
"$root/mainstay" status
