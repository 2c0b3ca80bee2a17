#!/usr/bin/env bash
# Time and memory of status and of an empty plan for large clusters. An SSH server in another process plays the hosts from answers
# that it records on a playground first. Usage: bench/scale/run.sh [ROUNDS] [HOSTS]...  Prints the table of bench/scale/RESULTS.md.
set -euo pipefail
name=scale
. "$(dirname "$0")/../harness.sh"
cd "$root"
. dev/jdk.sh
find_jdk
rounds=${1:-3}
sizes=("${@:2}")
[ ${#sizes[@]} != 0 ] || sizes=(100 1000 5000)
trap 'exec 8>&-; wait; clean_up' EXIT

# shellcheck disable=SC2086 # words
mvn -q -pl e2e -am $UNCHECKED test-compile >&2
./mainstay playground up --name $name --masters 3 --workers 1 --hosts-only >&2
echo 'network: {pods: 10.128.0.0/11}' >> "$state/cluster.yaml"
./mainstay apply --playground $name --yes >&2

# Starts a server for $1 hosts, which stops when descriptor 8 is closed. Sets $file to the cluster file of its hosts.
serve() {
  file=$out/$1/cluster.yaml
  exec 8> >(exec "$JAVA_HOME/bin/java" -XX:+UseSerialGC -Xmx4g -cp "e2e/target/test-classes:cli/target/lib/*" \
    dev.mainstay.e2e.scale.ReplayServer "$state/cluster.yaml" "$out/recorded" "$1" "$out/$1" >&2)
  server=$!
  until [ -e "$file" ]; do kill -0 $server; sleep 0.2; done
}
stop() { exec 8>&-; wait "$server"; }

# The baseline: OpenSSH logs in to every host and runs one empty command, 64 hosts at a time.
cat > "$out/openssh" <<'SCRIPT'
#!/bin/sh
grep -o '127\.77\.[0-9.]*' "$1" | xargs -P 64 -I HOST ssh -F none -i "$2" -p "$(sed -n 's/^ssh:.*port: \([0-9]*\).*/\1/p' "$1")" \
  -o KexAlgorithms=curve25519-sha256 -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR root@HOST true
SCRIPT
chmod +x "$out/openssh"

# Prints "median (worst)" of the seconds, and the largest resident size in MB, of $rounds runs. A run that fails stops the benchmark.
# With $cold, the hosts forget their scripts before each run.
time_rounds() {
  rm -f "$out/times"
  for _ in $(seq "$rounds"); do
    [ -z "${cold:-}" ] || echo >&8
    /usr/bin/time -a -o "$out/times" -f '%e %M' "$@" > "$out/output" || { cat "$out/output" >&2; return 1; }
  done
  sort -n "$out/times" | awk '{s[NR] = $1; if ($2 > m) m = $2} END {printf "%.1f (%.1f) | %d", s[int((NR + 1) / 2)], s[NR], m / 1024}'
}

serve 4
# a busy machine can make the playground look unhealthy, which is shown here and stops the benchmark
./mainstay status -f "$file" >&2
./mainstay plan -f "$file" >&2
stop
for host in m1 m2 m3 w1; do ./mainstay playground stop $host --name $name > /dev/null; done

echo '| hosts | status, s | MB | lines | cold status, s | plan, s | MB | OpenSSH, s |'
echo '|---|---|---|---|---|---|---|---|'
for size in "${sizes[@]}"; do
  serve "$size"
  # the server prepares its answers, and its JVM warms up
  ./mainstay status -f "$file" > /dev/null || true
  status=$(time_rounds ./mainstay status -f "$file")
  lines=$(wc -l < "$out/output")
  first=$(cold=yes time_rounds ./mainstay status -f "$file")
  plan=$(time_rounds ./mainstay plan -f "$file")
  openssh=$(time_rounds "$out/openssh" "$file" "$state/id_ed25519")
  echo "| $size | $status | $lines | ${first%% |*} | $plan | ${openssh%% *} |"
  stop
done
