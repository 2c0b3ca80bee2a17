#!/usr/bin/env bash
# Measures the growth of a group by one node and by three, the idle autopilot on a master, and a large decision.
# Usage: bench/scaling/run.sh [ROUNDS]
set -euo pipefail
name=scaling
. "$(dirname "$0")/../harness.sh"
. "$root/dev/jdk.sh"

run bundle build
find_jdk && find_maven
cd "$root"
"$MVN" -q -pl e2e -am test-compile dependency:build-classpath -Dmdep.outputFile="$out/classes" -Denforcer.skip
classes=$root/e2e/target/test-classes:$root/features/autopilot/target/test-classes:$(< "$out/classes")
cd e2e
"$JAVA_HOME/bin/java" -XX:+UseSerialGC -cp "$classes" dev.mainstay.features.autopilot.scaling.DecisionBench > "$out/decision"
"$JAVA_HOME/bin/java" -cp "$classes" dev.mainstay.e2e.ScalingBench "${1:-5}" |
  while read -r word series value; do
    echo "$word $series $value" >&2
    [ "$word" != sample ] || echo "$value" >> "$out/$series"
  done

row order 'from the unschedulable pod to the order'
row 1.running 'from the boot of one server to its running pod'
row 3.running 'from the boot of the last of three servers to the last running pod'
echo "| three nodes / one node | $(paste "$out"/{3,1}.running | awk '{print $1 / $2}' | median_and_worst 2) |"
echo "| idle, memory in MB | $(median_and_worst 0 < "$out/memory") |"
echo "| idle, percent of a core | $(median_and_worst 1 < "$out/cpu") |"
echo "| the decision, s | $(median_and_worst 2 < "$out/decision") |"
