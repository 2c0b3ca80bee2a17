# Reports what HostHealth reads. Ages are in seconds.
# Needs: checks/hosts/backends mtu report
# Like read_text, but a plan does not depend on these files, so a read error does not end the inspection.
read_diagnostics() {
  text=''
  { read -r -N 1000000 text < "$1"; } 2> /dev/null || [ -n "$text" ]
}
report_health() {
  local text
  text=$(ask_proxy 'show servers state masters; show stat')
  print_backends "$text"
  [[ ! $text =~ $'\n# pxname,'.* ]] || say_text proxy-servers "${text::-${#BASH_REMATCH}}"
  report_backups
  report_upkeep
  report_pod_ranges
}
# Prints "backup OK AGE" after the first scheduled backup, "bucket" if there is one, and "upload OK AGE REASON" after the first upload.
# AGE is that of the last success, or "-".
report_backups() {
  local text age=- ok time reason
  read_diagnostics /var/lib/mainstay/metrics/mainstay-etcd-backup.prom
  [[ ! $text =~ $'\nmainstay_etcd_backup_last_success_seconds'[^\ ]*\ ([0-9]+) ]] || age=$((EPOCHSECONDS - BASH_REMATCH[1]))
  [[ ! $text =~ $'\nmainstay_etcd_backup_last_try_ok'[^\ ]*\ ([01]) ]] || say backup "${BASH_REMATCH[1]} $age"
  [ -e /etc/mainstay/etcd-bucket.conf ] || return 0
  echo bucket
  { read -r ok time reason < /var/lib/mainstay/etcd-upload; } 2> /dev/null || return 0
  [[ ! $time =~ ^[0-9]+$ ]] || time=$((EPOCHSECONDS - time))
  say upload "$ok $time $reason"
}
# Prints "renewal AGE RESULT MESSAGE" for the last run of automatic renewal, "renewed AGE" for its last renewal, and
# "repair-conflict WHAT" for each thing that the node has stopped repairing.
report_upkeep() {
  local time result what
  # A run from before the last boot says nothing about the timer.
  if { read -r time result < /var/lib/mainstay/renewal/last-run; } 2> /dev/null && [ -e /run/mainstay/renewal-started ]; then
    say renewal "$((EPOCHSECONDS - time)) $result"
  fi
  if { read -r time < /var/lib/mainstay/renewal/last-renewal; } 2> /dev/null; then say renewed $((EPOCHSECONDS - time)); fi
  for what in hosts proxy; do [ ! -e /run/mainstay/repair/$what.conflict ] || say repair-conflict $what; done
}
# Prints "pod NAMESPACE/NAME ADDRESS" for one pod of each small range of addresses. The CNI results of deleted pods survive a reboot.
report_pod_ranges() {
  local -A seen=()
  local result pod text address
  for result in /var/lib/cni/results/*-eth0; do
    pod=${result%-eth0}
    [ -d "/run/containerd/io.containerd.runtime.v2.task/k8s.io/${pod##*-}" ] && read_diagnostics "$result" || continue
    [[ $text =~ \"K8S_POD_NAMESPACE\",\"([^\"]*) ]] && pod=${BASH_REMATCH[1]}
    [[ $text =~ \"K8S_POD_NAME\",\"([^\"]*) ]] && pod+=/${BASH_REMATCH[1]}
    while [[ $text =~ \"address\":\"([0-9a-f]*[.:][0-9a-f.:]+)(.*) ]]; do
      address=${BASH_REMATCH[1]} text=${BASH_REMATCH[2]}
      [ -n "${seen[${address%[.:]*}]:-}" ] || say pod "$pod $address"
      seen[${address%[.:]*}]=yes
    done
  done
}
# Prints "stalled-peer ADDRESS" for each of a few nodes that accepts a connection but does not respond to a full-size packet. This takes
# a second at most, while the search for the size that passes takes several. curl sends a request in one piece, which bash does not.
report_stalled_peers() {
  local curl=$tools/libexec/curl peer urls=() padding lines line
  find_tunnel || return 0
  [ -x "$curl" ] || curl=curl
  for peer in $(tunnel_peers 4); do
    [[ $peer != *:* ]] || peer="[$peer]"
    urls+=(-o /dev/null "http://$peer:10256/healthz")
  done
  [ ${#urls[@]} != 0 ] || return 0
  printf -v padding '%0*d' "$tunnel_mtu" 0
  split_lines "$(OPENSSL_CONF=/dev/null "$curl" -q -sg -m 1 --parallel --parallel-immediate -H "Pad: $padding" \
    -w '%{http_code} %{time_pretransfer} %{time_total} %{url_effective}\n' "${urls[@]}" 2> /dev/null)"
  for line in "${lines[@]}"; do
    [[ ! $line =~ ^000\ [0.]*[1-9][0-9.]*\ (0[.]99|[1-9])[0-9.]*\ http://\[?([0-9a-f.:]*[0-9a-f:])\]?:10256/ ]] || say stalled-peer "${BASH_REMATCH[2]}"
  done
}
