# Writes /etc/hosts.
# Writes file $1 over /etc/hosts: in place, because containers have it mounted by inode, and with no moment at which it is
# empty, because then whoever looks a name up, the cluster's endpoint too, is told that there is none.
write_hosts() {
  dd if="$1" of=/etc/hosts bs=4M conv=notrunc status=none
  truncate -s "$(stat -c %s "$1")" /etc/hosts
}
hosts_changed() { fail host-changed-during-run "another program changed /etc/hosts during the run" 75; }
