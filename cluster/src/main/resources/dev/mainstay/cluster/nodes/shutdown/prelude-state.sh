# Inspects the kubelet's graceful node shutdown.
logind_drop_in=/etc/systemd/logind.conf.d/zz-mainstay.conf
# $1: "call" or "get-property". $2: the member.
query_logind() { busctl --timeout 2 "$1" org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager "$2"; }
# Whether logind reports that the kubelet does not delay a shutdown. A failed query is no such report.
is_inhibitor_missing() {
  local inhibitors
  inhibitors=$(query_logind call ListInhibitors 2> /dev/null) && [[ $inhibitors != *'"shutdown" "kubelet" '* ]]
}
report_shutdown() {
  local pid age
  [ -d /run/systemd/system ] || return 0
  if [ -S /run/dbus/system_bus_socket ] && [ -e $logind_drop_in ] && [[ $(query_logind call ListInhibitors 2> /dev/null) = *'"shutdown" "kubelet" '* ]]; then
    return 0
  elif [ ! -S /run/dbus/system_bus_socket ] || [[ $(systemctl show -p LoadState --value systemd-logind.service) =~ masked|not-found ]]; then
    echo "hazard no-logind -"
  elif [ -e $logind_drop_in ] && is_inhibitor_missing; then
    pid=$(systemctl show -p MainPID --value kubelet.service)
    age=$(ps -o etimes= -p "$pid" 2> /dev/null)
    # The kubelet takes the lock at the end of its startup.
    [ "${age:-0}" -lt 30 ] || echo "hazard no-inhibitor -"
  fi
}
