# Reboots this host; rebooted.sh says when it is back. $1: master or worker.
# Needs: control-plane step-lock nodes/upgrade/kubelet-pause
one_at_a_time
touch /run/mainstay/reboots
rest_kubelet
[ "$1" != master ] || end_control_plane
# systemd may wait for a minute and a half for a container that does not end at once
# One that kubelet was just starting may run only after the others were listed
for _ in 1 2 3; do
  running=$(timeout 60 crictl ps -q) || running=
  [ -n "$running" ] || break
  xargs -n 1 -P 16 timeout 60 crictl stop -t 10 <<< "$running" > /dev/null 2>&1 || true
done
# whoever waits for this hears that it is done. Unless told, systemd lets a timer wait for up to a minute more
systemd-run --quiet --on-active 3 --timer-property AccuracySec=100ms systemctl reboot 8>&-
trap - EXIT
