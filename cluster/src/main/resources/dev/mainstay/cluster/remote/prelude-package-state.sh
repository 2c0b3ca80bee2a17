# Inspects the host's package manager without taking its locks, which would make it fail.
# Prints "PROGRAM (process PID)" for a package manager that is working. Fails if there is none.
busy_package_manager() {
  local file pid descriptor
  for file in /var/lib/dpkg/lock{-frontend,} /{var/lib,usr/lib/sysimage}/rpm/.rpm.lock /run/dnf/rpmtransaction.lock; do
    [ -e "$file" ] || continue
    # On btrfs, /proc/locks has another device number than stat. The holder's open files confirm the inode instead.
    for pid in $(awk -v inode="$(stat -L -c %i "$file")" '$6 ~ ":" inode "$" {print $5}' /proc/locks); do
      for descriptor in "/proc/$pid/fd/"*; do
        if [ "$descriptor" -ef "$file" ] && print_process "$pid"; then return 0; fi
      done
    done
  done
  # These hold rpm's lock only for a part of their work. After a crash, the ID may belong to another program.
  for file in /var/lib/dnf/rpmdb_lock.pid /run/zypp.pid; do
    pid=''
    { read -r pid < "$file"; } 2> /dev/null || true
    if [ -n "$pid" ] && grep -qsaE 'dnf|yum|zypp|packagekit' "/proc/$pid/cmdline" && print_process "$pid"; then return 0; fi
  done
  return 1
}
print_process() {
  local name
  { read -r name < "/proc/$1/comm"; } 2> /dev/null && echo "$name (process $1)"
}
# Waits for at most $1 seconds until no package manager is working.
await_package_manager() {
  local deadline=$((SECONDS + $1)) busy
  while busy=$(busy_package_manager); do
    [ $SECONDS -lt $deadline ] || fail package-manager-busy "$busy is changing packages" 75
    sleep 1
  done
}
has_no_unfinished_packages() {
  ! grep -qsE '^Status: .* (half-installed|unpacked|half-configured|triggers-awaited|triggers-pending)$' /var/lib/dpkg/status
}
# Whether dpkg has stopped in the middle of its work.
dpkg_was_interrupted() {
  [ -f /var/lib/dpkg/status ] || return 1
  compgen -G '/var/lib/dpkg/updates/[0-9]*' > /dev/null || ! has_no_unfinished_packages || return 1
  ! busy_package_manager > /dev/null
}
