#!/usr/bin/env bash
# Moves a volume between two workers, and compares that with stopping its pod and copying with plain rsync over SSH.
# Usage: bench/volumes/run.sh [ROUNDS]; prints the tables that bench/volumes/RESULTS.md keeps.
set -euo pipefail
name=volumes-bench
. "$(dirname "$0")/../harness.sh"
rounds=${1:-3}
fresh_playground --masters 1 --workers 2 --hosts-only
echo 'addons: {local-storage: {}}' >> "$file"
run apply --yes --playground $name
kubectl() { over_ssh m1 "kubectl --kubeconfig /etc/kubernetes/admin.conf $*"; }
for node in w1 w2; do over_ssh $node 'cat > /run/key; chmod 600 /run/key' < "$state/id_ed25519"; done

# The pod appends the time to a file ten times a second, so the longest gap in that file is its pause.
image=$(kubectl "-n local-path-storage get deployment -o jsonpath='{..annotations.mainstay\.dev/helper-image}'")
kubectl apply -f - > /dev/null << YAML
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: app}
spec:
  serviceName: app
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}}
    spec:
      containers:
      - name: app
        image: $image
        command: [sh, -c, 'trap exit TERM; while :; do touch /data/now; stat -c %y /data/now >> /data/times; sleep 0.1; done']
        volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 3Gi}}}
YAML

# Sets $source, $target and $directory.
locate() {
  kubectl rollout status statefulset/app > /dev/null
  source=$(kubectl "get pod app-0 -o jsonpath='{.spec.nodeName}'" | cut -d. -f1)
  target=$([ "$source" = w1 ] && echo w2 || echo w1)
  directory=$(kubectl "get pv -o jsonpath='{..local.path}'")
}
# Prints the longest gap since the last call.
pause() {
  locate
  over_ssh "$source" "cd $directory; sleep 0.3; date -f times +%s.%N; : > times" |
    awk 'NR > 1 && $1 - last > most {most = $1 - last} {last = $1} END {print most}'
}
settle() { pause > /dev/null; sync; }
move() {
  /usr/bin/time -o "$out/time" -f '%e %M' "$root/mainstay" volumes move default/data-app-0 --to "$target" --playground $name -v \
    > "$out/log" 2>&1 || { cat "$out/log" >&2; exit 1; }
}

current() {
  settle
  over_ssh "$source" "cd $directory; : > times"
  kubectl delete pod app-0 > /dev/null
  kubectl wait --for create --for condition=Ready pod/app-0 > /dev/null
  local restart
  restart=$(pause)
  move
  cut -d' ' -f1 "$out/time" >> "$out/$data.current"
  awk '{print $2 / 1024}' "$out/time" >> "$out/$data-memory"
  echo "$restart" >> "$out/$data-restart"
  echo "$(pause) - $restart" | bc >> "$out/$data-pause.current"
  grep -E '^ +[0-9.]+ s ' "$out/log" | sed 's/ volumes[^ ]*//' | cut -c1-60 >&2
}
# The baseline uses the same rsync and options. Beyond its own restart, a stopped pod waits for the whole copy.
baseline() {
  local rsync=/usr/local/lib/mainstay/rsync/bin/rsync start
  settle
  start=$EPOCHREALTIME
  over_ssh "$source" "$rsync -aHAXS --numeric-ids --rsync-path $rsync -e 'ssh -i /run/key -o StrictHostKeyChecking=no -o LogLevel=ERROR' \
    $directory/ root@$(address "$target"):/opt/baseline/"
  seconds_since "$start" | tee -a "$out/$data.baseline" >> "$out/$data-pause.baseline"
  over_ssh "$target" rm -rf /opt/baseline
}
side() { "$1"; }

# This first move installs rsync, and shows the cost of an empty volume.
locate
move
locate
move
echo "An empty volume: $(awk '{printf "%.1f s, %.0f MiB", $1, $2 / 1024}' "$out/time")"
for data in large small; do
  locate
  over_ssh "$source" "cd $directory; rm -rf files; mkdir files; cd files
    if [ $data = large ]; then
      for i in 1 2 3 4; do head -c 500000000 /dev/urandom > \$i; done
    else
      for i in \$(seq 100); do mkdir \$i; head -c 2000000 /dev/urandom | split -b 2000 -a 3 - \$i/; done
    fi"
  alternate "$rounds" side
  compare "$data" "$data files: the whole move"
  compare "$data-pause" "$data files: the pause beyond a restart"
  echo "$data files: a restart takes $(median_and_worst 1 < "$out/$data-restart") s; peak memory $(median_and_worst 0 < "$out/$data-memory") MiB"
done
