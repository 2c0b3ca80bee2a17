# Reports the hardware, the kernel and the operating system.
# Needs: faults package-state reboot-required report stats
# Prints the first line of the file $2 as the value of $1.
say_line() {
  local line=''
  { read -r line < "$2"; } 2> /dev/null
  say "$1" "$line"
}
# Prints the word after $2 in the kernel's file $3 as the value of $1.
say_field() {
  local text
  read_text "$3" && [[ $text =~ $2[[:space:]]*([^[:space:]]+) ]] && say "$1" "${BASH_REMATCH[1]}"
}
report_machine() {
  local program
  if [ -e /proc/sys/kernel/arch ]; then say_line architecture /proc/sys/kernel/arch; else say architecture "$(uname -m)"; fi
  say_line init /proc/1/comm
  say_line hostname /proc/sys/kernel/hostname
  say_line machine-id /etc/machine-id
  say_line online-cpus /sys/devices/system/cpu/online
  say_field allowed-cpus Cpus_allowed_list: /proc/$$/status
  say_field memory-kib MemTotal: /proc/meminfo
  say_field capabilities CapBnd: /proc/1/status
  if [ -e /sys/fs/cgroup/cgroup.controllers ]; then say cgroup 2; else say cgroup 1; fi
  for program in awk cmp find flock gzip pgrep tar; do command -v $program > /dev/null || say lacks $program; done
  command -v curl > /dev/null || command -v wget > /dev/null || say lacks "curl or wget"
  [ "${BASH_VERSINFO[0]}" -ge 5 ] || say lacks "bash 5"
}
report_kernel() {
  local parameter value conntrack=/proc/sys/net/netfilter/nf_conntrack_max
  # The file exists once its module is loaded. In a container, it exists if the machine has it.
  if [ -w $conntrack ] || { [ ! -e $conntrack ] && ! systemd-detect-virt -cq; }; then say conntrack-writable 1; fi
  for parameter in net.ipv4.ip_forward net.bridge.bridge-nf-call-iptables net.ipv6.conf.all.forwarding net.bridge.bridge-nf-call-ip6tables; do
    value=missing
    read -r value 2> /dev/null < "/proc/sys/${parameter//.//}"
    say parameter "$parameter $value"
  done
}
# /etc/fstab is not sent, because it may contain passwords.
report_swap() {
  local device type options unit text
  say_files /proc/swaps
  [ ! -f /etc/fstab ] || while read -r device _ type options _ || [ -n "$device" ]; do
    [[ $device = '#'* || $type != swap || $options = *noauto* ]] || say swap-at-boot /etc/fstab
  done < /etc/fstab
  # These need no line there: a partition that systemd knows by its type, the owner's units, and zram.
  for unit in /run/systemd/generator*/*.*/*.swap /etc/systemd/system/*.*/{*.swap,dphys-swapfile.service,swapspace.service,zramswap.service}; do
    read_text "$unit" && [[ $text != *SourcePath=/etc/fstab* ]] && ! [ "/etc/systemd/system/${unit##*/}" -ef /dev/null ] && say swap-at-boot "${unit##*/}"
  done
}
# The free space of /var/lib is required.
report_disks() {
  local disks
  disks=$(disk_usage /var/lib "$@")
  [[ $disks = 'disk /var/lib '* ]] || die "the free space in /var/lib could not be read" 74
  echo "$disks"
}
report_packages() {
  local text
  ! wants_reboot || say wants-reboot 1
  [ ! -e /etc/amazon-linux-release ] || [ -s /etc/dnf/vars/releasever ] || say hazard "release-locked -"
  # The list of packages is large, and it rarely changes.
  if compgen -G '/var/lib/dpkg/updates/[0-9]*' > /dev/null || ! read_cached packages /var/lib/dpkg/status has_no_unfinished_packages; then
    ! dpkg_was_interrupted || say hazard "dpkg-interrupted -"
  fi
}
