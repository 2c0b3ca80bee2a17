# Inspects the local etcd member. This prelude is also part of the backup script on masters.
# Needs: node
# The whole number called $1 in the JSON that is read; nothing where there is none.
number_of() { sed -n "s/.*\"$1\":\(-\{0,1\}[0-9][0-9]*\).*/\1/p" | head -n 1; }
# Whether an etcd serves the data of this host: its static pod runs, or somebody else has its database locked.
etcd_runs() {
  [ -z "$(static_process etcd)" ] || return 0
  [ -e /var/lib/etcd/member/snap/db ] && ! flock -n -s /var/lib/etcd/member/snap/db true
}
