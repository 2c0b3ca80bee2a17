# Sourced by the benchmarks of add-ons: creates a playground with the options in $size, and measures commands on it.
mainstay=$(cd "$(dirname "$0")/../.." && pwd)/mainstay
name=addons-bench
file=${XDG_DATA_HOME:-$HOME/.local/share}/mainstay/playground/$name/cluster.yaml
out=$(mktemp -d)
trap '"$mainstay" playground down --name $name > /dev/null 2>&1; rm -rf "$out"' EXIT
run() { "$mainstay" "$@" > "$out/log" 2>&1 || { tail -n 20 "$out/log" >&2; exit 1; }; }
# Appends the duration of a command to the series $1.
measure() {
  local series=$1 start=$EPOCHREALTIME
  shift
  run "$@" --playground $name
  awk -v start="$start" -v end="$EPOCHREALTIME" 'BEGIN {print end - start}' >> "$out/$series"
}
row() { sort -n "$out/$1" | awk -v title="$2" '{all[NR] = $1} END {printf "| %s | %.1f s | %.1f s |\n", title, all[int((NR + 1) / 2)], all[NR]}'; }

run playground down --name $name
run playground up --name $name "${size[@]}"
