# Prints "outage COMPONENT|KIND|SINCE|DETAIL|LOG LINE" for each component that is down, and "now SECONDS". Changes nothing. Outage.Kind
# describes the kinds. $1: master or worker. $2: not-ready if the Node is not Ready. $3: ready if the status found the API server
# ready, for which it waits longer than this script does. The other arguments are the other masters.
# Needs: health node checks/hosts/backends logs/sources causes/evidence
set +e
echo "now $EPOCHSECONDS"
outage() { printf 'outage %s|%s|%s|%s|%s\n' "$1" "$2" "$3" "${4:-}" "${5:-}"; }
seconds_of() { [ -z "$1" ] || date -d "$1" +%s 2> /dev/null; }
newest_log() { ls -t /var/log/pods/kube-system_"$1"-*/"$1"/*.log 2> /dev/null | head -n 1; }
log_tail() { [ ! -f "$1" ] || tail -c 1000000 "$1" | container_lines; }
is_frozen() { grep -qs '^State:.T' "/proc/$1/status"; }

# $1: the component. $2: its unit. Fails if the unit is down.
diagnose_unit() {
  local key value events failures last kind=exited status=unknown
  local -A unit=()
  while IFS='=' read -r key value; do unit[$key]=$value; done < <(TZ=UTC systemctl show -p ActiveState,SubState,MainPID,NRestarts,StateChangeTimestamp "$2")
  if is_frozen "${unit[MainPID]:-0}"; then outage "$1" frozen ''; return 1; fi
  case ${unit[ActiveState]:-}:${unit[NRestarts]:-} in :* | active:0) return 0 ;; esac
  events=$(journal_lines -b -n 20000 _PID=1 "UNIT=$2")
  if [ "${unit[ActiveState]}" = inactive ]; then
    outage "$1" stopped "$(seconds_of "${unit[StateChangeTimestamp]}")" '' "$(grep Stopped <<< "$events" | last_line)"
    return 1
  fi
  failures=$(grep 'Failed with result' <<< "$events")
  last=$(tail -n 1 <<< "$failures" | cut -d. -f1)
  # In a crash loop, the unit is active for a part of the time.
  [[ ${unit[SubState]} =~ failed|auto-restart ]] || [ $((EPOCHSECONDS - ${last:-0})) -lt 8 ] || return 0
  if [[ $(grep 'process exited' <<< "$events" | tail -n 1) =~ code=([a-z]+),\ status=([0-9]+) ]]; then
    status=${BASH_REMATCH[2]}
    [ "${BASH_REMATCH[1]}" = exited ] || kind=killed
  fi
  [[ $(tail -n 1 <<< "$failures") != *oom-kill* ]] || kind=out-of-memory
  outage "$1" $kind "${last:+$(series_start "$last" <<< "$failures")}" "$status" "$(journal_lines -b -n 2000 -u "$2" |
    awk '/ systemd\[1\]: Start(ed|ing) / {run = ""} {run = run $0 "\n"} /Failed with result/ {failed = run} END {print failed}' | decisive_line)"
  return 1
}

# Reports the last exit of the static pod $1, unless it was before the time $2. Returns 1 if there is none, and 2 if containerd does not respond.
report_exit() {
  local id code reason finished log message since line='' kind=exited
  [ -n "$has_runtime" ] || return 1
  id=$(timeout 5 crictl ps -aq --state exited --label "io.kubernetes.container.name=$1" --label io.kubernetes.pod.namespace=kube-system) || return 2
  id=${id%%$'\n'*}
  [ -n "$id" ] || return 1
  IFS='|' read -r code reason finished log message < <(timeout 5 crictl inspect -o go-template \
    --template '{{with .status}}{{.exitCode}}|{{.reason}}|{{.finishedAt}}|{{.logPath}}|{{.message}}{{end}}' "$id") || return 2
  finished=$(seconds_of "$finished")
  # A container that was stopped on purpose, or by a reboot, does not explain why no new one runs.
  [ "${finished:-0}" -gt "$2" ] && [ "$code" != 0 ] && [ "$reason" != Unknown ] || return 1
  if [[ $reason$message = *OOM* ]]; then
    kind=out-of-memory
    line=$(journal_lines -b -n 2000 _TRANSPORT=kernel + _SYSTEMD_UNIT=containerd.service | grep -E "(oom-kill|TaskOOM).*$id" | last_line)
  elif [ "$code" -gt 128 ] && [ "$code" -le 192 ]; then
    kind=killed code=$((code - 128))
  fi
  # An edit of the manifest stops the old process, long before the new one fails.
  since=$({ stat -c %Y "/etc/kubernetes/manifests/$1.yaml"; kubelet_errors "$1"; } | sort -n | series_start "$finished")
  outage "$1" $kind "$since" "$code" "${line:-${message:-$(log_tail "$log" | decisive_line)}}"
}
kubelet_errors() { journal_lines -b -n 5000 -u kubelet.service | grep -E " E[0-9]{4} .*(kube-system/$1-|manifests/$1.yaml)" | grep -vE 'mirror pod|(event|status_manager)[.]go:'; }

# Fails if the static pod $1 does not run.
diagnose_pod() {
  local pid errors
  pid=$(static_process "$1")
  if [ -n "$pid" ]; then
    is_frozen "$pid" || return 0
    outage "$1" frozen "$(stat -c %Y "$(newest_log "$1")")"
  elif [ ! -f "/etc/kubernetes/manifests/$1.yaml" ]; then
    outage "$1" no-manifest "$(stat -c %Y /etc/kubernetes/manifests)"
  else
    report_exit "$1" "$(($(stat -c %Y "/etc/kubernetes/manifests/$1.yaml") - 1))"
    case $? in
      0) return 1 ;;
      2) outage "$1" unknown "$(stat -c %Y "$(newest_log "$1")")" '' "$(log_tail "$(newest_log "$1")" | decisive_line)"; return 1 ;;
    esac
    errors=$(kubelet_errors "$1")
    outage "$1" not-started "$(series_start "$(stat -c %Y "/etc/kubernetes/manifests/$1.yaml" "$(newest_log "$1")" 2> /dev/null | sort -n | tail -n 1)" <<< "$errors")" '' \
      "$(awk -v since=$((EPOCHSECONDS - 90)) '$1 > since' <<< "$errors" | last_line)"
  fi
  return 1
}

connects() { timeout 2 bash -c ': > "/dev/tcp/$1/$2"' - "$1" "$2" 2> /dev/null; }
diagnose_running_etcd() {
  local lines lost name peers since
  case $(etcd_says /metrics | grep '^etcd_server_has_leader ') in
    *' 1') connects 127.0.0.1 2379 || outage etcd port-blocked "$(unready_since)" '' "$(log_tail "$(newest_log kube-apiserver)" | grep ':2379' | last_line)" ;;
    *' 0')
      lines=$(log_tail "$(newest_log etcd)")
      peers=$(for name; do connects "$name" 2380 || echo "${name%%.*}" & done | sort | paste -sd ' ')
      lost=$(grep 'lost leader' <<< "$lines" | tail -n 1)
      since=${lost%%.*}
      outage etcd no-leader "${since:-$(unready_since)}" "$peers" \
        "$({ echo "$lost"; tail -n 300 <<< "$lines" | grep -E '"error":"[^"]*(:2380|tls|x509)'; } | last_line)"
      ;;
    *) report_exit etcd $((EPOCHSECONDS - 330)) ;;
  esac
}
unready_since() { print_backends | awk -v now="$EPOCHSECONDS" '$2 == "ready" && $4 !~ /^UP/ {printf "%.0f\n", now - $NF; exit}'; }
diagnose_running_api_server() {
  local answer since
  answer=$(timeout 5 kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://127.0.0.1:6443 --request-timeout 3s get --raw /readyz 2>&1) && return 0
  since=$(unready_since)
  # In a crash loop, the process runs for a part of the time.
  report_exit kube-apiserver $((${since:-$EPOCHSECONDS} - 5)) ||
    outage kube-apiserver not-ready "$since" "$(grep -oE '\[-\][a-zA-Z0-9/-]+' <<< "$answer" | cut -c4- | head -n 3 | paste -sd ' ')" \
      "$(log_tail "$(newest_log kube-apiserver)" | tail -n 50 | grep -vE '^[^ ]* I[0-9]{4} ' | decisive_line)"
}

has_runtime=yes
diagnose_unit containerd containerd.service || has_runtime=
diagnose_unit proxy mainstay-proxy.service
if diagnose_unit kubelet kubelet.service && [ "$2" = not-ready ]; then
  errors=$(journal_lines -b -n 5000 -u kubelet.service | grep -E ' E[0-9]{4} ')
  # The kubelet repeats these errors every few seconds while it is not ready. It logs others when it is healthy too.
  since=$(grep -E ' lease|node status|Skipping pod synchronization|network not ready' <<< "$errors" | series_start "$EPOCHSECONDS" 30)
  outage kubelet not-ready "$since" '' "$(last_line <<< "$errors")"
fi
if [ "$1" = master ]; then
  if [ "$3" = ready ]; then api=200; else api=$(relay); fi
  { diagnose_pod etcd && [ "$api" != 200 ] && diagnose_running_etcd "${@:4}"; } &
  { diagnose_pod kube-apiserver && [ "$api" != 200 ] && diagnose_running_api_server; } &
  diagnose_pod kube-controller-manager &
  diagnose_pod kube-scheduler &
fi
wait
