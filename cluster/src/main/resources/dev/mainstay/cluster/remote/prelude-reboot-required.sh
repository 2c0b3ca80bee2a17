# Whether package updates require a reboot.
# Debian and Ubuntu say so by the first file, SUSE by the second. Red Hat and its kin do not: dnf needs-restarting, which takes seconds,
# looks whether one of these was installed since the boot
wants_reboot() {
  [ ! -e /run/reboot-required ] && [ ! -e /run/reboot-needed ] || return 0
  [ -d /etc/dnf ] || return 1
  # Its name differs between distributions, such as kernel6.12 or kernel-uek-core.
  local running_kernel
  running_kernel=$(timeout 5 rpm -qf --qf '%{NAME}' "/boot/vmlinuz-$(uname -r)" 2> /dev/null) || running_kernel=kernel
  timeout 5 rpm -q --qf '%{INSTALLTIME}\n' "$running_kernel" kernel{,-core,-rt} glibc linux-firmware systemd dbus{,-broker,-daemon} microcode_ctl 2> /dev/null |
    awk -v boot="$(sed -n 's/^btime //p' /proc/stat)" '/^[0-9]+$/ && $0 > boot + 0 {found = 1} END {exit !found}'
}
