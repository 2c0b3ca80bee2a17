# Prints "unreachable-kubelet NODE MESSAGE" for each of the nodes $@ whose kubelet this master's API server cannot reach. kubectl logs and
# kubectl exec use the same connection. Changes nothing. The nodes are tried in batches, and no batch starts after two seconds.
# Needs: api/reads
set +e
seconds=2 batch=48
# Without the host tools, fewer requests run in parallel.
[ -x "$tools/libexec/curl" ] || batch=11
# Tries the nodes $@ once.
probe() (
  paths=() statuses=() number=1
  for node; do paths+=("/api/v1/nodes/$node/proxy/healthz"); done
  queue_gets /version "${paths[@]}"
  fetch_responses $seconds 2> /dev/null
  while read -r request status _; do statuses[request]=$status; done < "$work.results"
  # If the API server itself does not respond, that is reported elsewhere.
  [ "${statuses[1]:-}" = 200 ] || exit 0
  for node; do
    number=$((number + 1))
    case ${statuses[number]:-} in
      200 | 404) continue ;;
      '') [ -e "$work.$number.error" ] || continue ;; # the request was not sent
    esac
    message=$(cat "$work.$number"{,.error} 2> /dev/null | sed -n 's/\\"//g; s/.*"message": *"\([^"]*\)".*/\1/p; s/^Error from server[^:]*: //p' | head -n 1)
    echo "unreachable-kubelet $node ${message:-no response within $seconds seconds}"
  done
)
SECONDS=0
for ((first = 1; first <= $# && SECONDS <= 2; first += batch)); do
  failed=()
  while read -r _ name _; do failed+=("$name"); done < <(probe "${@:first:batch}")
  # One timeout on a busy master proves nothing.
  [ ${#failed[@]} = 0 ] || probe "${failed[@]}"
done
