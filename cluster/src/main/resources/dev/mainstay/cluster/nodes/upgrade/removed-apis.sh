# Prints which deprecated APIs this master's apiserver was asked for since it began, GROUP/VERSION RESOURCE REMOVED_IN a line.
# Needs: clients
set -o pipefail
kubectl_here --request-timeout 20s get --raw /metrics | awk -F'"' '
  /^apiserver_requested_deprecated_apis[{]/ {
    for (i = 1; i < NF; i += 2) { key = $i; gsub(/.*[{,]|=$/, "", key); value[key] = $(i + 1) }
    if (value["removed_release"] != "") print value["group"] "/" value["version"], value["resource"], value["removed_release"]
  }' | sort -u
