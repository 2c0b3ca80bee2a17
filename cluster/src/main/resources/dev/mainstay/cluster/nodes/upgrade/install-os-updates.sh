# Installs the updates that find-os-updates.sh has found. Prints "reboot" if the host then needs one.
# Needs: nodes/upgrade/packages reboot-required step-lock
one_at_a_time 3600
trap '' HUP
select_package_manager
# Debian reports a new kernel only if unattended-upgrades is installed. The record outlives an interrupted run, but not a reboot.
kernels_before=/run/mainstay/kernels-before-update
list_kernels() { stat -c '%n %s %Y' /boot/vmlinu[xz]-* 2> /dev/null || true; }
report_new_kernel() { ! list_kernels | grep -qvxFf $kernels_before || touch /run/reboot-required; }
[ -e $kernels_before ] || list_kernels > $kernels_before
pending=$(set -e; "${manager}_pending")
[ -z "$pending" ] || prepare_boot_directory "$pending"
# shellcheck disable=SC2086  # a word for each package
[ -z "$pending" ] || "${manager}_install" $pending
report_new_kernel
! wants_reboot || echo reboot
