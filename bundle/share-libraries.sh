#!/usr/bin/env bash
# Makes a pinned component use the same Kubernetes libraries as a pinned Kubernetes version, including the modules that those import.
# Go then compiles them once for both. A third argument names more packages that must change together with them.
#   bundle/share-libraries.sh flannel-0.28.11 kubernetes-1.36.8
#   bundle/share-libraries.sh crictl-1.36.0 kubernetes-1.36.8 go.opentelemetry.io
set -euo pipefail
cd "$(dirname "$0")/src/main/resources/dev/mainstay/bundle/pins/$1"
kubernetes=../$2/go.mod libraries="^(k8s.io${3:+|$3})/"
export GOFLAGS=-mod=mod GOWORK=off GOTOOLCHAIN=local GONOSUMDB='' GOPRIVATE='' GOINSECURE=''

# Prints "MODULE VERSION WANTED" for each of those modules whose version differs.
differences() {
  go list -deps tool | grep -E "$libraries" | xargs go list -deps -f '{{with .Module}}{{.Path}} {{.Version}}{{end}}' | sort -u |
    awk 'FNR == NR { if ($2 ~ /^v/ && $2 != "v0.0.0") wanted[$1] = $2; next } $1 in wanted && wanted[$1] != $2 { print $0, wanted[$1] }' "$kubernetes" -
}

# A replacement would not help, because the key of Go's cache contains the required version. Go selects the highest required version
# that is not excluded, so a module that stays different after the first round has a higher one.
for round in 1 2 3 4 5 6 7 8; do
  different=$(differences)
  [ -n "$different" ] || exit 0
  echo "$different" | while read -r module version wanted; do
    [ $round = 1 ] || go mod edit -exclude "$module@$version"
    go mod edit -require "$module@$wanted"
  done
  go mod tidy
done
echo "share-libraries.sh: these versions still differ: $different" >&2
exit 1
