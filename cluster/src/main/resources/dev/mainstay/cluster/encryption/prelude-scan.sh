# Finds out how Secrets are stored, by reading them from this master's etcd member.
# Needs: clients node

# Prints "PROVIDER NAMESPACE NAME" for each Secret. PROVIDER is "identity" or the name of a key. $1: etcd's consistency level, l or s.
# Secrets are read in pages, because all of them together may not fit into memory.
stored_secrets() {
  local from=/registry/secrets/ page last
  while :; do
    page=$(
      set -o pipefail
      etcdctl_here get "$from" /registry/secrets0 --limit 200 --consistency "$1" --command-timeout 30s -w fields | cut -c1-500 | awk -F'"' '
        $2 == "Key" {split($4, path, "/")}
        $2 == "Value" {print ($4 ~ /^k8s:enc:/ && split($4, prefix, ":") > 5 ? prefix[5] : "identity"), path[4], path[5]}'
    ) || return 1
    [ -n "$page" ] || return 0
    printf '%s\n' "$page"
    last=${page##*$'\n'} last=${last#* }
    # "!" sorts before every character of a name.
    from="/registry/secrets/${last/ //}!"
  done
}
