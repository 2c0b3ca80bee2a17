#!/usr/bin/env bash
# Builds the default bundle from source with empty caches, first with an earlier commit and then with this checkout.
# Usage: bench/bundle/run.sh [COMMIT]
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/baseline"
git -C "$root" archive "${1:-4f7c929d}" | tar -x -C "$work/baseline"
cd "$work"
for checkout in "$work/baseline" "$root"; do
  "$checkout/mainstay" --version
  TIMEFORMAT="$checkout: %0R s elapsed, %0U s user, %0S s system"
  time XDG_CACHE_HOME=$work/cache GOCACHE=$work/cache/go GOMODCACHE=$work/cache/modules "$checkout/mainstay" bundle build --kubernetes 1.36.8
  rm -rf "$work/cache"
done
