# Writes /etc/hosts.
# Overwrites /etc/hosts, or $2, with file $1. The file is written in place, because containers mount it by inode. It is never empty in between,
# because name lookups would then fail, including those of the cluster's endpoint.
write_hosts() {
  dd if="$1" of="${2:-/etc/hosts}" bs=4M conv=notrunc status=none
  truncate -s "$(stat -c %s "$1")" "${2:-/etc/hosts}"
}
hosts_changed() { fail host-changed-during-run "another program changed /etc/hosts during the run" 75; }
