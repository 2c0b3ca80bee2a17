#!/usr/bin/env bash
# Compares ./check in fresh clones of this commit and of an earlier one. Both use the same caches of tools and libraries.
# Usage: bench/check/run.sh COMMIT [ROUNDS]
set -euo pipefail
name=check commit=${1:?name a commit}
. "$(dirname "$0")/../harness.sh"

check() {
  local start
  rm -rf "$out/clone"
  git clone -q "$root" "$out/clone"
  [ "$1" = current ] || git -C "$out/clone" checkout -q "$commit"
  start=$EPOCHREALTIME
  "$out/clone/check" > "$out/log" 2>&1 || { tail -n 30 "$out/log" >&2; exit 1; }
  seconds_since "$start" >> "$out/time.$1"
  echo "$1: $(tail -n 1 "$out/log")" >&2
}

chmod 755 "$out"
alternate "${2:-3}" check
compare time '`./check`, s'
