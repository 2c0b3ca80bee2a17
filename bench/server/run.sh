#!/usr/bin/env bash
# One instance of "mainstay serve" with many clusters of ten played hosts, a tenth of them unreachable.
# Usage: bench/server/run.sh [CLUSTERS] [SECONDS]  Prints the table of bench/server/RESULTS.md.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
cd "$root"
. dev/jdk.sh
. dev/build.sh
find_jdk
find_tool curl curl "to request pages"
find_tool jq jq "to read the API"
clusters=${1:-1000} seconds=${2:-360}
name=served-bench
work=$(mktemp -d)
playground=${XDG_DATA_HOME:-$HOME/.local/share}/mainstay/playground/$name
server=
trap '[ -z "$server" ] || kill $server || true; exec 8>&- 9>&-; wait; ./mainstay playground down --name $name --yes > /dev/null; rm -rf "$work"' EXIT
java=("$JAVA_HOME/bin/java" -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED
  -cp "e2e/target/test-classes:server/target/test-classes:cli/target/lib/*:cli/target/lib/server/*")

# shellcheck disable=SC2086 # words
mvn -q -pl e2e -am $UNCHECKED -DskipTests package >&2
./mainstay playground up --name $name --masters 3 --workers 1 >&2
file=$work/played/cluster.yaml
exec 8> >(exec "${java[@]}" dev.mainstay.e2e.scale.ReplayServer "$playground/cluster.yaml" "$work/recorded" 10 "$work/played" 2> "$work/replay.log")
until [ -e "$file" ]; do kill -0 $!; sleep 0.2; done
# The played hosts record their answers to everything that the server asks.
for command in status 'etcd members' 'etcd backups' 'certs list' plan; do
  # shellcheck disable=SC2086 # words
  ./mainstay $command -f "$file" >&2 || true
done
for host in m1 m2 m3 w1; do ./mainstay playground stop $host --name $name > /dev/null; done
exec 9> >(exec "${java[@]}" dev.mainstay.server.clusters.SeedClusters "$work/data" "$file" "$clusters" > "$work/seeded")
until [ -s "$work/seeded" ]; do kill -0 $!; sleep 0.2; done

# Starts the server, and appends the seconds until it prints its link to $work/starts.
start() {
  local begin=$EPOCHREALTIME
  rm -f "$work/link"
  ./mainstay serve --data "$work/data" --listen 127.0.0.1:0 > "$work/link" 2>> "$work/log" 8>&- 9>&- &
  server=$!
  until [ -s "$work/link" ]; do kill -0 $server; sleep 0.02; done
  awk "BEGIN {print $EPOCHREALTIME - $begin}" >> "$work/starts"
}
for _ in 1 2; do
  start
  kill $server
  wait $server
done
start
url=$(sed 's|/login/.*||' "$work/link")
browser() { curl -fsS -b "$work/cookies" -c "$work/cookies" "$@"; }
browser "$(< "$work/link")"
csrf=$(browser "$url/account" | sed -n 's/.*name="csrf" value="\([^"]*\)".*/\1/p' | sort -u)
token=$(browser -d "csrf=$csrf&name=bench&role=viewer" "$url/tokens" | grep -o 'mst_[A-Za-z0-9_-]*')

begin=$EPOCHSECONDS
while ((EPOCHSECONDS - begin < seconds)); do
  for _ in 1 2 3; do
    browser -o /dev/null -w '%{time_total}\n' "$url/" >> "$work/fleet"
    browser -o /dev/null -w '%{time_total}\n' "$url/clusters/played-$((RANDOM % (clusters / 10) * 10 + 1))" >> "$work/cluster"
    # The baseline: a response that needs neither the database nor a template.
    browser -o /dev/null -w '%{time_total}\n' "$url/healthz" >> "$work/healthz"
    sleep 1
  done
  curl -fsS -H "Authorization: Bearer $token" "$url/api/v1/clusters" > "$work/all"
  jq --argjson begin "$begin" '[.clusters[] | select(.name | startswith("played")) | now - (.seenAt // "" | if . == "" then $begin else
    sub("\\.[0-9]+"; "") | fromdate end)] | max' "$work/all" >> "$work/ages"
done

# Prints the median, the 95th percentile and the largest of the numbers in the file $1, each multiplied by $2.
figures() { sort -n "$1" | awk -v f="$2" '{s[NR] = $1 * f} END {printf "%.0f | %.0f | %.0f", s[int((NR + 1) / 2)], s[int(NR * 0.95 + 0.5)], s[NR]}'; }
echo '| | median | 95th percentile | worst |'
echo '|---|---|---|---|'
echo "| fleet page, ms | $(figures "$work/fleet" 1000) |"
echo "| cluster page, ms | $(figures "$work/cluster" 1000) |"
echo "| baseline /healthz, ms | $(figures "$work/healthz" 1000) |"
echo "| age of the oldest check of a reachable cluster, s | $(figures "$work/ages" 1) |"
echo "| start until ready, ms | $(figures "$work/starts" 1000) |"
echo "| peak resident memory, MB | | | $(awk '/VmHWM/ {printf "%d", $2 / 1024}' /proc/$server/status) |"
jq -r '[.clusters[].health] | group_by(.) | map("\(length) \(.[0])") | "\nAt the end: " + join(", ") + "."' "$work/all"
grep -m 5 failed "$work/log" >&2 || true
