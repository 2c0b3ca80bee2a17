# Writes this node's Prometheus metrics for the textfile collector of node_exporter. mainstay-metrics.timer runs it every minute.
# Needs: expiry metrics node
[ "$(cat /etc/mainstay/stage 2> /dev/null)" = provisioned ] || exit 0
labels="cluster=\"$(identity cluster)\",node=\"$(identity node)\""
# Prints gauge $1 with the description $2, if standard input has any lines. Each line is "VALUE" or "VALUE ,MORE-LABELS".
gauge() {
  awk -v name="mainstay_$1" -v help="$2" -v labels="$labels" '
    NR == 1 {print "# HELP " name " " help; print "# TYPE " name " gauge"}
    {print name "{" labels $2 "} " $1}'
}

certificate_metrics() {
  local file start end kind parts ends='' due=''
  while read -r file start end; do
    # Owners may keep files with any name in these directories.
    [[ $file =~ ^[A-Za-z0-9/._-]+$ && $start$end =~ ^[0-9]+$ ]] || continue
    case $file in */ca.crt | *-ca.crt) kind=ca ;; *) kind=leaf ;; esac
    case $file in *-current.pem) parts=20 ;; *) parts=3 ;; esac
    ends+="$end ,file=\"$file\",kind=\"$kind\""$'\n'
    [ $kind = ca ] || due+="$((end - $(renewal_window "$start" "$end" $parts))) ,file=\"$file\",kind=\"$kind\""$'\n'
  done < <(validity_periods)
  printf %s "$ends" | gauge certificate_expiry_seconds "When the certificate expires."
  printf %s "$due" | gauge certificate_due_seconds "When the certificate should be renewed."
}
renewal_metrics() {
  local state=/var/lib/mainstay/renewal time result
  [ -e /etc/systemd/system/mainstay-renewal.timer ] && { read -r time result _ < $state/last-run; } 2> /dev/null || return 0
  gauge renewal_last_run_seconds "When automatic renewal last checked the certificates." <<< "$time"
  gauge renewal_last_run_ok "0 if that check failed." <<< "$([ "$result" = failed ] && echo 0 || echo 1)"
  [ ! -s $state/last-renewal ] || gauge renewal_last_renewal_seconds "When a certificate was last renewed automatically." < $state/last-renewal
}
proxy_metrics() {
  local stats
  stats=$(echo 'show stat' | timeout 5 socat -t 5 - UNIX-CONNECT:/run/mainstay-proxy/admin.sock 2> /dev/null) || stats=
  gauge proxy_up "1 if the local proxy responds." <<< "$([ -n "$stats" ] && echo 1 || echo 0)"
  # A master's proxy forwards only to its own API server, which the backend "ready" checks.
  awk -F, -v own="$(identity node)" '
    $1 == "masters" && $2 != "BACKEND" && $2 != "self" && $2 !~ /^last-/ {print ($18 ~ /^UP/) " ,master=\"" $2 "\""}
    $1 == "ready" && $2 == "self" {print ($18 ~ /^UP/) " ,master=\"" own "\""}' <<< "$stats" |
    gauge proxy_backend_up "1 if the local proxy considers the master healthy."
}
repair_metrics() {
  local what state=/run/mainstay/repair
  for what in hosts proxy; do echo "$(cat $state/$what 2> /dev/null | wc -l) ,what=\"$what\""; done |
    gauge repairs_since_boot "How often the node has repaired itself."
  for what in hosts proxy; do echo "$([ -e $state/$what.conflict ] && echo 1 || echo 0) ,what=\"$what\""; done |
    gauge repair_conflict "1 if the node has stopped repairing itself."
}

publish_metrics mainstay-node "$(
  certificate_metrics
  renewal_metrics
  proxy_metrics
  repair_metrics
  gauge metrics_written_seconds "When these metrics were written." <<< $EPOCHSECONDS
)"
