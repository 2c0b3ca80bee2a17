# Follows the watch at the path $1 for up to $2 seconds, and succeeds as soon as it reports an unschedulable pod. Changes nothing.
# Needs: api/reads
queue_gets "$1"
configure_curl $(($2 + 2))
exec 3< <(OPENSSL_CONF=/dev/null exec "$tools/libexec/curl" -q -s --no-buffer --config "$work.config")
watch=$!
status=0
grep -q '"reason":"Unschedulable"' <&3 || status=1
kill "$watch" 2> /dev/null || true
exit $status
