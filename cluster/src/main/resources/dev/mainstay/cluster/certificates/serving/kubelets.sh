# Prints "unreachable-kubelet NODE MESSAGE" for each of the nodes $@ whose kubelet this master's API server cannot reach. kubectl logs and
# kubectl exec use the same connection. Changes nothing. Up to 16 nodes are tried in parallel, and none is begun after two seconds.
# Needs: observe/api
set +e
# shellcheck disable=SC2034  # the prelude reads it
api_timeout=2
probe() {
  local path=/api/v1/nodes/$1/proxy/healthz response=$answers/$1 message
  # twice, because one timeout on a busy master proves nothing
  api_fetch "$path" "$response" || api_fetch "$path" "$response" || {
    # If the API server itself does not respond, that is reported elsewhere.
    api_fetch /version "$response.version" || return
    message=$(cat "$response.whole" "$response.error" 2> /dev/null | sed -n 's/\\"//g; s/.*"message": *"\([^"]*\)".*/\1/p; s/^Error from server[^:]*: //p' | head -n 1)
    echo "unreachable-kubelet $1 ${message:-no response within $api_timeout seconds}"
  }
}
# In a healthy cluster, one process and one connection are enough.
printf 'url = https://127.0.0.1:6443/api/v1/nodes/%s/proxy/healthz\n' "$@" |
  OPENSSL_CONF=/dev/null timeout 1 "$tools/libexec/curl" -q -fs --fail-early --config - \
    --cacert /etc/kubernetes/pki/ca.crt --cert "$client" > /dev/null 2>&1 && exit 0
running=0 SECONDS=0
for node; do
  if [ $running -ge 16 ]; then
    wait -n
    [ $SECONDS -le 2 ] || break
  else
    running=$((running + 1))
  fi
  probe "$node" &
done
wait
