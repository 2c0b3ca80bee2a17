# Succeeds when the reboot that reboot.sh has scheduled is over. Changes nothing.
[ ! -e /run/mainstay/before-reboot ] || die "it has not rebooted"
