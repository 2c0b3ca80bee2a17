#!/usr/bin/env bash
# What a command costs before it does anything: processor and wall time of ./mainstay, status against one host that an
# sshd on this machine plays. Usage: bench/start/run.sh [ROUNDS] [CHECKOUT]...; each CHECKOUT, another state of this
# repository or an unpacked package, is measured in turn with this one, and with kubectl of the newest bundle here and k0sctl. Prints the
# table that bench/start/RESULTS.md keeps.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/dev/jdk.sh"
. "$root/dev/java.sh"
find_jdk
jvm

program() { if [ -x "$1/bin/mainstay" ]; then echo "$1/bin/mainstay"; else echo "$1/mainstay"; fi; }
state() { if [ -x "$1/bin/mainstay" ]; then echo package; else git -C "$1" rev-parse --short HEAD; fi; }

if [ "${1:-}" != --beside-the-host ]; then
  [ -d "$root/ssh/target/test-classes" ] || "$root/check" unit ssh >&2
  for checkout in "$root" "${@:2}"; do "$(program "$checkout")" --version > /dev/null; done
  peers=${XDG_CACHE_HOME:-$HOME/.cache}/mainstay/peers
  mkdir -p "$peers"
  [ -x "$peers/k0sctl" ] || GOBIN=$peers go install github.com/k0sproject/k0sctl@latest > /dev/null 2>&1 || echo "k0sctl cannot be had here, and is left out" >&2
  newest=$(find "${XDG_CACHE_HOME:-$HOME/.cache}"/mainstay/bundles/*/ -path '*/bin/kubectl' | sort -V | tail -n 1)
  ln -sf "$newest" "$peers/kubectl"
  class_path "$root/cli/target"
  folder=$(mktemp -d)
  trap 'rm -rf "$folder"' EXIT
  "$JAVA_HOME/bin/java" -cp "$CLASS_PATH:$root/ssh/target/test-classes" dev.mainstay.ssh.mina.Rehearsal \
    "$folder" "$root/packaging/simulated-host.sh" "$0" --beside-the-host "$folder" "${1:-10}" "$root" "${@:2}"
  exit
fi

folder=$2 rounds=$3 checkouts=("${@:4}")
cd "$folder"
commands=("--version" "--help" "check --file-only" "status --accept-new-host-keys")
TIMEFORMAT='%U %S %R'
peers=${XDG_CACHE_HOME:-$HOME/.cache}/mainstay/peers
others=("kubectl version --client")
[ ! -x "$peers/k0sctl" ] || others+=("k0sctl version")
programs=()
for checkout in "${checkouts[@]}"; do programs+=("$(program "$checkout")"); done
for round in $(seq 0 "$rounds"); do
  for k in "${!others[@]}"; do
    # shellcheck disable=SC2086 # words
    { time "$peers"/${others[k]} > /dev/null; } 2> time-other
    [ "$round" = 0 ] || cat time-other >> "times-other-$k"
  done
  for c in "${!checkouts[@]}"; do
    for k in "${!commands[@]}"; do
      # shellcheck disable=SC2086 # words
      { time "${programs[c]}" ${commands[k]} > /dev/null; } 2> "time-$c-$k-$round"
      # the first round warms the disk
      [ "$round" = 0 ] || cat "time-$c-$k-$round" >> "times-$c-$k"
    done
  done
done

column() { awk -v c="$2" '{print $c}' "times-$1" | sort -n | awk '{v[NR] = $1} END {printf "%.2f (%.2f)", v[int((NR + 1) / 2)], v[NR]}'; }
echo "median (worst) of $rounds rounds on $(nproc) cores, seconds; load average $(cut -d' ' -f1 /proc/loadavg) at the end"
echo
echo "| command | checkout | user | system | wall |"
echo "|---|---|---|---|---|"
for k in "${!commands[@]}"; do
  for c in "${!checkouts[@]}"; do
    echo "| \`${commands[k]}\` | $(state "${checkouts[c]}") | $(column "$c-$k" 1) | $(column "$c-$k" 2) | $(column "$c-$k" 3) |"
  done
done

for k in "${!others[@]}"; do
  echo "| \`${others[k]}\` | | $(column "other-$k" 1) | $(column "other-$k" 2) | $(column "other-$k" 3) |"
done

"$JAVA_HOME/bin/javac" -d "$folder" "$root/bench/start/Encryption.java"
encryption() { for round in 1 2 3 4 5; do "$@" -cp "$folder" Encryption; done | sort -n | sed -n 3p; }
echo
echo "AES-GCM, the first 800 MB of a JVM, processor time, median of 5: $(encryption "$JAVA_HOME/bin/java" -XX:+UseSerialGC -Xmx256m) with the JDK's" \
  "thresholds, $(encryption "${JVM[@]}") with Mainstay's"
