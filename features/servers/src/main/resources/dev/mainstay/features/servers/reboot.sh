# Reboots a server that is not a node yet; rebooted.sh says when it is back.
# Needs: step-lock
one_at_a_time
[ ! -e /etc/mainstay/stage ] || die "Kubernetes is already installed on this server"
touch /run/mainstay/before-reboot
systemd-run --quiet --on-active 1 --timer-property AccuracySec=100ms systemctl reboot 8>&-
