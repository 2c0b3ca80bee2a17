# Votes with the other masters on whether a node is dead, and acts on the verdict. Each master does every action, so any of them may fail.
# Needs: clients failover/back-off failover/decision failover/fencing failover/new-address failover/silence failover/workloads metrics node-names
set +e
evict_after=@EVICT_AFTER@ silence_timeout=@TIMEOUT@
request_timeout=3
own=$(identity node)
suffix=$(own_name)
suffix=${suffix#"$own"}
labels="cluster=\"$(identity cluster)\",node=\"$own\""
# All of these are indexed by the name of a Node.
declare -A silence=() address=() round_trip=() due=() last_renewal=() quiet_since=() renewing=() states=() finished=() fenced_at=() confirmed=()
masters=() verdicts=0 fence_job='' published='' dead_nodes=unknown next_listing=0
# This service may restart during a mass failure.
mass_failure=/run/mainstay-mass-failure
failed_together=$(cat $mass_failure 2> /dev/null)

# Sets $now to the milliseconds since the boot, which a change of the clock does not affect.
read_uptime() {
  read -r now _ < /proc/uptime
  now=$((10#${now/./}0))
}
# Finds the suspects. If an observation fails, there are none.
find_suspects() {
  local servers name ip age extent earlier=$failed_together
  silence=() servers=$(checked_servers nodes)
  [ -n "$servers" ] || return 0
  record_packets "$(awk '!seen[$2]++ {printf "%s, ", $2}' <<< "$servers")"
  [[ $servers$'\n' = *$' down\n'* || -n $earlier ]] || return 0
  servers=$(with_silence "$servers") || return 0
  mapfile -t masters < <(checked_servers apiservers | cut -d' ' -f1)
  [ ${#masters[@]} -gt 0 ] || return 0
  # Wake up when a node that fails its probes can reach the timeout.
  pause=$(awk -v timeout=$silence_timeout -v most=5000 '$3 == "down" && $4 < timeout && timeout - $4 < most {most = timeout - $4}
    END {print most}' <<< "$servers")
  failed_together=''
  while read -r name ip _ age extent; do
    if [ "$extent" = many ]; then
      [ "$age" -lt 5000 ] || failed_together+=" $name"
      continue
    fi
    node=$name$suffix
    [ -n "${round_trip[$node]:-}" ] || round_trip[$node]=$(round_trip_to "$ip")
    if [ "$age" -lt $((silence_timeout + 8 * ${round_trip[$node]})) ]; then pause=100 && continue; fi
    [ -n "${last_renewal[$node]:-}" ] || due[$node]=0
    silence[$node]=$age address[$node]=$ip
  done < <(suspects $silence_timeout "$earlier" <<< "$servers")
  [ "$failed_together" = "$earlier" ] || echo "$failed_together" > $mass_failure
}
# Sets $action from the Lease that was just read.
choose_action() {
  local suspect=0 outdated=0 voted=0 others=0 voter time
  read_uptime
  if [ -z "${silence[$node]:-}" ]; then
    unset "last_renewal[$node]" "renewing[$node]" "round_trip[$node]"
  else
    suspect=1
    [ "${last_renewal[$node]:-$renewed}" = "$renewed" ] || renewing[$node]=1
    [ "${last_renewal[$node]:-}" = "$renewed" ] || quiet_since[$node]=$now
    last_renewal[$node]=$renewed
  fi
  [ "$verdict" = "$renewed" ] || outdated=1
  for voter in "${voters[@]}"; do
    if [ "$voter" = "$own" ]; then voted=1; elif [[ " ${masters[*]} " = *" $voter "* ]]; then others=$((others + 1)); fi
  done
  recent_returns=()
  for time in $returns; do [ $((EPOCHSECONDS - time)) -gt 600 ] || recent_returns+=("$time"); done
  decide state="$state" outdated=$outdated suspect=$suspect voted=$voted others=$others masters=${#masters[@]} \
    renewing="${renewing[$node]:-0}" flaps=${#recent_returns[@]} quiet=$(((now - ${quiet_since[$node]:-$now}) / 1000)) \
    overdue=$((${silence[$node]:-0} >= evict_after * 1000))
}
# Runs a command, unless it has succeeded with the same arguments for this verdict.
once_per_verdict() { [ "${finished[$node $1]:-}" = "$verdict $*" ] || { "$@" && finished[$node $1]="$verdict $*"; }; }
leave_services() {
  if [[ " ${masters[*]} " = *" ${node%%.*} "* ]]; then
    remove_endpoints "${!silence[*]}" master && remove_api_endpoint "${address[$node]}"
  else
    remove_endpoints "${!silence[*]}" worker
  fi
}
# A node that has announced its shutdown stops its pods itself. It may be rebooting, so it is not fenced.
note_shutdown() {
  local boot=''
  call_api GET "/api/v1/nodes/$node" || return
  json_string boot bootID
  [[ $response != *'node is shutting down'* && $response != *"\"$prefix/shutdown\":\"$boot\""* ]] || update_lease shutdown
}
start_fencing() {
  may_fence && ! kill -0 "$fence_job" 2> /dev/null || return 0
  # A late attempt could hit a machine that is being repaired, or that is slow to reboot.
  local left=$((evict_after + 300 - ${silence[$node]} / 1000))
  is_time_to_fence "$state" $left $(((now - ${fenced_at[$node]:--60000}) / 1000)) || return 0
  fenced_at[$node]=$now
  # The lock outlasts the script's timeout, in case this master loses its quorum.
  etcdctl_here lock --ttl 120 /mainstay/fence -- bash $fence_directory/fence-node.sh "$node" "${address[$node]}" ${#masters[@]} $((EPOCHSECONDS + left)) &
  fence_job=$!
}
review_node() {
  local vote=vote.$prefix/$own
  unset "confirmed[$node]"
  read_lease || { read_uptime; quiet_since[$node]=$now; return 1; }
  choose_action
  case $action in
    vote) update_lease "$state" "$vote=$renewed" || return ;;
    withdraw) update_lease "$state" "$vote=" || return ;;
    pronounce)
      update_lease dead "$vote=$renewed" "$prefix/verdict=$renewed" || return
      once_per_verdict leave_services
      verdicts=$((verdicts + 1))
      ;;
    revert)
      update_lease returned "$prefix/returns=$EPOCHSECONDS ${recent_returns[0]:-}" || return
      # A restore of etcd can bring back a verdict that was already reverted.
      unset "finished[$node set_taints]"
      ;;
    isolate | replace) once_per_verdict leave_services ;;
  esac
  states[$node]=$state
  if [[ $action = @(isolate|replace) ]] && is_unexplained; then confirmed[$node]="${quiet_since[$node]} $now"; fi
  # The master that changed the state may have missed the response.
  case $state in
    dead | shutdown) once_per_verdict record_event Warning NodeDeclaredDead "A majority of the masters cannot reach the node. Its pods leave their Services." ;;
    returned) once_per_verdict record_event Normal NodeReturned "The node has renewed its lease, so the verdict is reverted." ;;
  esac
  # A failure must not stop the eviction: an admission webhook for Nodes may have run on the dead node.
  [ -z "$state${finished[$node set_taints]:-}" ] || retry_conflicts once_per_verdict set_taints "$state"
  [ "$state" != dead ] || once_per_verdict note_shutdown || return
  if [ "$action" = replace ]; then
    start_fencing
    once_per_verdict evict_pods $evict_after
  elif [ "$action $state ${#recent_returns[@]}" = 'none returned 0' ]; then
    clear_verdict
  fi
}
review_due_nodes() {
  local left
  for node in "${!due[@]}"; do
    # A vote is withdrawn immediately.
    [[ $now -ge ${due[$node]} || (-z ${silence[$node]:-} && -n ${last_renewal[$node]:-}) ]] || continue
    due[$node]=$((now + 1000))
    if ! retry_conflicts review_node; then
      [ "$http_status" != 404 ] || unset "due[$node]" "states[$node]" "last_renewal[$node]"
      # The observations are old by now.
      [ "$http_status" != 000 ] || { [ "${silence[$node]:-10000}" -ge 10000 ] || pause=100 due[$node]=0; return 0; }
    elif [ -n "${silence[$node]:-}" ]; then
      left=$((evict_after * 1000 - ${silence[$node]}))
      due[$node]=$((now + (left > 0 && left < 5000 ? left : 5000)))
    elif [ -z "$state" ]; then
      unset "due[$node]" "states[$node]"
    elif [ "$state" = returned ] && [[ ${finished[$node set_taints]:-} = *returned ]]; then
      due[$node]=$((now + 30000))
    else
      due[$node]=$((now + 2000))
    fi
  done
  for left in "${due[@]}"; do pause=$((left - now < pause ? left - now : pause)); done
}
# Writes "NODE SINCE CHECKED" in milliseconds for dead-for.sh.
publish_dead_nodes() {
  local text=''
  for node in "${!confirmed[@]}"; do [ -z "${silence[$node]:-}" ] || text+="$node ${confirmed[$node]}"$'\n'; done
  [ "$text" = "$dead_nodes" ] || { printf %s "$text" > /run/mainstay-dead-nodes.new && mv -f /run/mainstay-dead-nodes{.new,}; }
  dead_nodes=$text
}
update_metrics() {
  local text="# HELP mainstay_failover_verdicts_total How often this master has cast the deciding vote that a node is dead.
# TYPE mainstay_failover_verdicts_total counter
mainstay_failover_verdicts_total{$labels} $verdicts
# HELP mainstay_failover_state 1 for the state of each node that is dead or has recently returned.
# TYPE mainstay_failover_state gauge"
  for node in "${!states[@]}"; do
    [ -z "${states[$node]}" ] || text+=$'\n'"mainstay_failover_state{$labels,target=\"${node%%.*}\",state=\"${states[$node]}\"} 1"
  done
  [ "$text" = "$published" ] || publish_metrics mainstay-failover "$text"
  published=$text
}

listen_to_proxy node-failover
while :; do
  pause=5000
  read_uptime
  find_suspects
  review_due_nodes
  publish_dead_nodes
  report_new_address
  # Finds the verdicts of other masters, and those from before a restart.
  if [ "$now" -ge $next_listing ] && [ -e /etc/kubernetes/admin.conf ]; then
    listed=$(nodes_with_state)
    end_back_off $?
    next_listing=$((now + (leaderless_checks + recovery_checks > 0 ? 4900 : 19000)))
    for node in $listed; do : "${due[$node]:=0}"; done
  fi
  update_metrics
  pause=$((pause < 0 ? 20 : pause + 20))
  printf -v pause %d.%03d $((pause / 1000)) $((pause % 1000))
  wait_for_proxy "$pause"
done
