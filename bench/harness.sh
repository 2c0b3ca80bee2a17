# Sourced by the benchmarks, which first set $name to the name of their playground. It is deleted on exit.
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
state=${XDG_DATA_HOME:-$HOME/.local/share}/mainstay/playground/$name
file=$state/cluster.yaml
. "$root/dev/build.sh"
find_tool jq jq "to read JSON"
find_tool bc bc "to compute times"
find_tool /usr/bin/time time "to measure memory"
out=$(mktemp -d)

mainstay() { "$root/mainstay" "$@"; }
# Runs Mainstay, and shows its output only if it fails.
run() { mainstay "$@" > "$out/log" 2>&1 || { tail -n 30 "$out/log" >&2; exit 1; }; }
delete_playground() { mainstay playground down --name "$name" > /dev/null 2>&1 || true; }
fresh_playground() { delete_playground; run playground up --name "$name" "$@"; }
clean_up() { delete_playground; rm -rf "$out"; }
trap clean_up EXIT

address() { sed -n "s/^  $1: //p" "$file"; }
# Both run a shell command on the host $1. SSH starts faster, but needs the host's network.
on() { mainstay playground exec --name "$name" "$1" -- bash -c "${*:2}"; }
ssh_options=()
over_ssh() {
  ssh -i "$state/id_ed25519" -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR "${ssh_options[@]}" "root@$(address "$1")" \
    "export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/lib/mainstay/tools/bin; ${*:2}"
}

seconds_since() { echo "$(date +%s.%N) - $1" | bc; }
# Appends the duration of a Mainstay command to the series $1.
measure() {
  local start=$EPOCHREALTIME
  run "${@:2}" --playground "$name"
  seconds_since "$start" >> "$out/$1"
}
# Prints the median and the worst time of the series $1, with the title $2.
row() { echo "| $2 | $(median_and_worst 1 < "$out/$1" | sed 's/ (/ s | /; s/)/ s/') |"; }

# Builds the commit $1 in $out/baseline.
build_baseline() {
  git clone -q "$root" "$out/baseline"
  git -C "$out/baseline" checkout -q "$1"
  root=$out/baseline run --version
}
# Calls the function $2 with "current" and with "baseline" in each of $1 rounds, and alternates which goes first.
alternate() {
  local round side sides=(current baseline)
  for round in $(seq "$1"); do
    for side in "${sides[@]}"; do "$2" "$side"; done
    sides=("${sides[1]}" "${sides[0]}")
    echo "round $round: $(cd "$out" && for series in *.current *.baseline; do printf '%s %.1f, ' "$series" "$(tail -n 1 "$series")"; done)" >&2
  done
}
median_and_worst() {
  sort -n | awk -v format="%.$1f (%.$1f)" '
    {all[NR] = $1}
    END {printf format, (all[int((NR + 1) / 2)] + all[int(NR / 2) + 1]) / 2, all[NR]}'
}
# Prints a row with the title $2: the series $1.current, the series $1.baseline, and their ratios within each round.
compare() {
  echo "| $2 | $(median_and_worst 1 < "$out/$1.current") | $(median_and_worst 1 < "$out/$1.baseline") |" \
    "$(paste "$out/$1".{current,baseline} | awk '{print $1 / $2}' | median_and_worst 2) |"
}
# The directories of the CPU controller for the playground's hosts.
host_cgroups() { find /sys/fs/cgroup/{cpu/,system.slice/,} -maxdepth 1 -name "mainstay-$name-[mw][0-9]*" 2> /dev/null || true; }
