# Reboots this host; rebooted.sh says when it is back. $1: master or worker.
# Needs: control-plane package-state step-lock nodes/upgrade/kubelet-pause
one_at_a_time
await_package_manager 120
rm -f /run/mainstay/reboot-cancelled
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
# A timer may have started the package manager meanwhile, so the last check comes immediately before the reboot. It gives up before the
# kubelet starts again.
run_after_packages() {
  if (await_package_manager 180) 2> /run/mainstay/reboots; then exec "$@"; fi
  systemctl start kubelet.service
  mv /run/mainstay/reboots /run/mainstay/reboot-cancelled
}
{ declare -f die fail busy_package_manager print_process await_package_manager run_after_packages; echo 'run_after_packages "$@"'; } \
  > /run/mainstay/after-packages.sh
# whoever waits for this hears that it is done. Unless told, systemd lets a timer wait for up to a minute more
systemd-run --quiet --on-active 3 --timer-property AccuracySec=100ms bash /run/mainstay/after-packages.sh systemctl reboot 8>&-
trap - EXIT
