# Rewrites every Secret that is not stored with provider $1, until etcd has no such Secret. Prints "changed" if there was one.
# Needs: clients encryption/scan
errors=
for attempt in 1 2 3 4; do
  secrets=$(stored_secrets l) || die "cannot read the Secrets from etcd"
  outdated=$(awk -v provider="$1" 'NF && $1 != provider {print $2, $3}' <<< "$secrets")
  [ -n "$outdated" ] || exit 0
  [ $attempt != 4 ] || break
  echo changed
  # An empty patch changes no field and cannot conflict with another writer. The API server still stores the Secret again, because it
  # was read with an outdated provider. A Secret may be deleted in the meantime, so only the next attempt decides about errors.
  errors=$(awk '$1 != namespace || ++count == 50 {printf "%s%s", (NR > 1 ? "\n" : ""), $1; namespace = $1; count = 0} {printf " %s", $2} END {print ""}' <<< "$outdated" |
    xargs -L 1 -P 4 kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://127.0.0.1:6443 --request-timeout 30s \
      patch secret --type merge -p '{}' -n 2>&1 > /dev/null) || true
done
fail secrets-not-rewritten "$(wc -l <<< "$outdated") Secrets could not be rewritten, including $(head -n 3 <<< "$outdated" | tr ' ' / | paste -sd ' ')
$(head -n 3 <<< "$errors" | cut -c1-400)"
