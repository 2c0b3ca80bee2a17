#!/usr/bin/env bash
# Counts the kubelets that a setting restarts, on a pool of one node and on the whole cluster.
# Usage: bench/pools/run.sh [ROUNDS]; prints the table that bench/pools/RESULTS.md keeps.
set -euo pipefail
mainstay=$(cd "$(dirname "$0")/../.." && pwd)/mainstay
rounds=${1:-3}
name=pools-bench
file=${XDG_DATA_HOME:-$HOME/.local/share}/mainstay/playground/$name/cluster.yaml
out=$(mktemp -d)
trap '"$mainstay" playground down --name $name > /dev/null 2>&1; rm -rf "$out"' EXIT
run() { "$mainstay" "$@" > "$out/log" 2>&1 || { tail -n 20 "$out/log" >&2; exit 1; }; }
kubelets() {
  for host in m1 w1 w2; do "$mainstay" playground exec --name $name $host -- systemctl show -p InvocationID kubelet; done
}
# Applies the cluster file, and appends the duration and the number of restarted kubelets to the series $1.
measure() {
  local before start end
  before=$(kubelets) start=$EPOCHREALTIME
  run apply --yes --playground $name
  end=$EPOCHREALTIME
  kubelets | awk -v before="$before" -v start="$start" -v end="$end" '!index(before, $0) {n++} END {print end - start, n + 0}' >> "$out/$1"
}
row() {
  sort -n "$out/$1" | awk -v title="$2" '{all[NR] = $1; counts = counts (NR > 1 ? ", " : "") $2}
    END {printf "| %s | %s | %.1f s | %.1f s |\n", title, counts, all[int((NR + 1) / 2)], all[NR]}'
}

run playground down --name $name
run playground up --name $name --masters 1 --workers 2
sed -i 's/^  w1: \(.*\)/  w1: {address: \1, pool: one}/' "$file"
printf '%s\n' 'pools: {one: {kubelet: {maxPods: 110}}}' 'kubelet: {podPidsLimit: 1000}' >> "$file"
for round in $(seq "$rounds"); do
  sed -i "s/podPidsLimit: [0-9]*/podPidsLimit: $((1000 + round))/" "$file"
  measure cluster
  sed -i "s/maxPods: [0-9]*/maxPods: $((40 + round))/" "$file"
  measure pool
done
echo '| Changed kubelet setting | Restarted kubelets in each round | Median | Worst |'
echo '|---|---|---|---|'
row pool 'on a pool of one node'
row cluster 'baseline: on the whole cluster'
