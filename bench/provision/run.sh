#!/usr/bin/env bash
# Creates three masters and two workers on empty hosts, in turn with a baseline. RESULTS.md describes the scenarios.
# Usage: bench/provision/run.sh shared|quotas|slow-link [ROUNDS] [built|fetched]
set -euo pipefail
name=bench scenario=${1:-} layers=${3:-fetched}
[[ $scenario/$layers =~ ^(shared|quotas|slow-link)/(built|fetched)$ ]] || { sed -n 's/^# Usage/usage/p' "$0" >&2; exit 2; }
. "$(dirname "$0")/../harness.sh"
. "$root/dev/jdk.sh"
. "$root/dev/lint.sh"
find_jdk
control=/sys/fs/cgroup/cpu/mainstay-bench-control
[ -d ${control%/*} ] || control=/sys/fs/cgroup/mainstay-bench-control
trap 'kill $(jobs -p) 2> /dev/null || true; clean_up; [ ! -d $control ] || rmdir $control' EXIT
cache=${XDG_CACHE_HOME:-$HOME/.cache}

gateway() { address m1 | sed 's/[0-9]*$/1/'; }
await_port() { timeout 30 bash -c "until : > /dev/tcp/$1/$2; do sleep 0.1; done" 2> /dev/null; }
empty_hosts() {
  local server
  delete_playground
  "${java[@]}" dev.mainstay.e2e.BenchSetup hosts $name
  [ "$layers" = fetched ] || return 0
  printf 'upstream:\n  mirrors:\n' >> "$file"
  for server in dl.k8s.io github.com registry.k8s.io ghcr.io docker.io; do echo "    $server: http://$(gateway):8079/$server" >> "$file"; done
}
# Serves the built bundle in upstream's formats on the hosts' network, and fetches it into a cache of its own.
fetch_bundle() {
  "${java[@]}" dev.mainstay.e2e.BenchSetup publish "$out/upstream"
  ln -s . "$out/upstream/v2"
  empty_hosts
  python3 -m http.server -b "$(gateway)" -d "$out/upstream" 8079 > /dev/null 2>&1 &
  await_port "$(gateway)" 8079
  mkdir -p "$out/cache/mainstay/bundles"
  cp -a "$cache/mainstay/bundles/addons" "$out/cache/mainstay/bundles"
  cache=$out/cache
  XDG_CACHE_HOME=$cache run bundle fetch -f "$file"
  bundle=$(echo "$cache"/mainstay/bundles/v*)
}
# Limits the cgroup $1 to $2 percent of a core.
limit() {
  if [ -e "$1/cpu.max" ]; then echo "$(($2 * 200)) 20000" > "$1/cpu.max"; return; fi
  echo 20000 > "$1/cpu.cfs_period_us"
  echo $(($2 * 200)) > "$1/cpu.cfs_quota_us"
}
busy_seconds() { awk '$1 == "cpu" {print ($2 + $3 + $4 + $7 + $8) / 100}' /proc/stat; }

create() {
  local command=("$root/mainstay" apply --yes --playground "$name") group start busy
  empty_hosts
  case $scenario/$1 in
    slow-link/current) echo 'delivery: upstream' >> "$file" ;;
    slow-link/baseline) command[0]=$out/baseline/mainstay ;;
    */baseline) command=(bash "$root/bench/provision/by-hand.sh" "$state" "$bundle") ;;
  esac
  if [ "$scenario" = quotas ]; then
    [ "$(host_cgroups | wc -l)" = 5 ] || { echo "The cgroups of the hosts were not found." >&2; exit 1; }
    for group in $(host_cgroups); do limit "$group" 30; done
    mkdir -p $control
    limit $control 40
    tc qdisc add dev ms-$name root tbf rate 1gbit burst 1mb latency 50ms
    command=(sh -c 'echo $$ > "$0/cgroup.procs" && exec "$@"' "$control" "${command[@]}")
  elif [ "$scenario" = slow-link ]; then
    sed -Ei 's/^(  [mw][0-9]: )10(.*)/\1{address: 10\2, ssh: {address: 127\2, port: 2222}}/' "$file"
  fi
  find "$bundle" -type f -exec cat {} + > /dev/null
  start=$EPOCHREALTIME busy=$(busy_seconds)
  XDG_CACHE_HOME=$cache "${command[@]}" > "$out/log-$1" 2>&1 || { tail -n 30 "$out/log-$1" >&2; exit 1; }
  seconds_since "$start" >> "$out/time.$1"
  echo "$(busy_seconds) - $busy" | bc >> "$out/cpu.$1"
  # The script's SSH connections would outlive their hosts.
  for socket in "$state"/by-hand-*; do [ ! -S "$socket" ] || ssh -q -S "$socket" -O exit host; done
}

bundle=$(mainstay bundle build -o json 2> /dev/null | jq -r '.[0].directory')
# shellcheck disable=SC2086 # words
(cd "$root" && mvn -q -pl e2e -am $UNCHECKED test-compile $WRITE_CLASS_PATH >&2)
java=("$JAVA_HOME/bin/java" -XX:+UseSerialGC -cp "$root/e2e/target/test-classes:$(< "$root/e2e/target/class-path")")
[ "$layers" = built ] || fetch_bundle
if [ "$scenario" = slow-link ]; then
  build_baseline 5b40caa3
  XDG_CACHE_HOME=$cache root=$out/baseline run bundle fetch -f "$file"
  # shellcheck disable=SC2046 # words
  "${java[@]}" dev.mainstay.e2e.SlowLink $(address '[mw][0-9]') &
  await_port "$(address w2 | sed 's/^10/127/')" 2222
fi
alternate "${2:-5}" create
grep -hE ' s  .*(changed \(|prepared|initialised|joined|Ready, )' "$out"/log-* >&2
compare time "$scenario, $layers bundle: time, s"
compare cpu "CPU time of all machines, s"
