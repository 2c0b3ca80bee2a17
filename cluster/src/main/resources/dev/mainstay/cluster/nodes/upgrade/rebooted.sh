# Says whether this host is back from a reboot: its Node, called $1, Ready since, and its pods as the API has them. A pod may wait for a
# volume for ever: after a minute that is no reason to wait.
# Needs: pods
[ ! -e /run/mainstay/reboots ] || die "the host has not shut down yet" 75
[ ! -e /run/mainstay/reboot-cancelled ] || die "$(< /run/mainstay/reboot-cancelled)"
systemctl is-active -q kubelet.service || die "the kubelet is not running yet" 75
# The date of uutils misreads the abbreviations of other time zones.
began=$(date -d "$(TZ=UTC systemctl show -p ActiveEnterTimestamp --value kubelet.service)" +%s)
read -r ready said <<< "$(as_node get node "$1" -o 'jsonpath={range .status.conditions[?(@.type=="Ready")]}{.status} {.lastHeartbeatTime}{end}' 2> /dev/null)" || true
[ "$ready" = True ] && [ "$(date -d "${said:-1970-01-01}" +%s)" -ge "$began" ] || die "the node is not Ready yet" 75
[ $(($(date +%s) - began)) -ge 60 ] || ! pods_are_outdated "$1" || die "the pods are starting" 75
