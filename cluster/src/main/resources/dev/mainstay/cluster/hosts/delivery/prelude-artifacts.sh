# Functions for the scripts that receive and install artifacts.
# Needs: digest files ownership transfer
store=/var/lib/mainstay/artifacts
# Artifacts that arrived over a slow link are kept in this directory. Other hosts fetch them from this port.
shared=/var/lib/mainstay/shared
shared_port=7446
# Reads an artifact from standard input into the store. $1: its SHA-256, $2: its name, $3: its size in bytes. The input is a line "FORM
# BYTES" followed by that many bytes. FORM is "plain" or "gzip". A compressed input is also kept, as $store/$1.gz.part.
take_artifact() {
  local form bytes file=$store/$1
  read -r -t "${stall_seconds:-300}" form bytes || not_whole "$2" "$3"
  # Such an image goes straight into containerd, once that runs.
  [ "$form" != later ] || return 0
  # Writing the file first and then computing its digest takes half the work of a pipe through both.
  "${receive:-take_bytes}" "$bytes" "$file.part" || not_whole "$2" "$3"
  if [ "$form" = gzip ]; then
    mv "$file.part" "$file.gz.part"
    gzip -dc < "$file.gz.part" > "$file.part" || not_whole "$2" "$3"
  fi
  keep_verified "$1" "$2"
}
# Renames $store/$1.part to its final name if its SHA-256 is $1, and fails otherwise. $2: the name of the artifact.
keep_verified() {
  local got file=$store/$1
  got=$(digest < "$file.part")
  [ "$got" = "$1" ] || { rm -f "$store"/*.part; die "$2 arrived with SHA-256 $got instead of $1" 65; }
  mv "$file.part" "$file"
}
# Fails if the store is known to have no room for $1, whose size is $2 bytes.
need_room() {
  local free
  free=$(df -PB1 "$store" | awk 'NR == 2 {print $4}') || free=''
  [ -z "$free" ] || [ "$free" -gt "$2" ] ||
    fail host-out-of-space "not enough disk space: $1 needs $(($2 / 1048576)) MiB, but $store has $((free / 1048576)) MiB free"
}
# Fails because the artifact $1, whose size is $2 bytes, did not arrive completely.
not_whole() {
  rm -f "$store"/*.part
  need_room "$1" "$2"
  [ -z "${peer:-}" ] || fail peer-transfer-stalled "$1 did not arrive completely: the transfer from $peer stalled or was closed" 75
  fail transfer-incomplete "$1 did not arrive completely" 75
}
is_sharing() { [ -e $shared/word ] && systemctl is-active -q mainstay-share.service; }
# If a node has lost its list of installed artifacts, the binaries at their destinations are still Mainstay's, not the host owner's.
list_lost=
[ -e /var/lib/mainstay/installed ] || [ ! -e /etc/mainstay/node.json ] || list_lost=yes
# Fails unless each binary is staged in the store or already installed. The arguments are pairs of SHA256 DESTINATION.
need_binaries() {
  while [ $# -ge 2 ]; do
    [ -f "$store/$1" ] || grep -qs "^$1 .* $2\$" /var/lib/mainstay/installed || fail artifact-not-on-host "${2##*/} is missing on this host"
    shift 2
  done
}
# Atomically installs the staged binary with the SHA-256 $1 as $2, and adds it to the list of installed artifacts. That list tells the next
# inspection what is installed, and reset.sh what to remove.
install_binary() {
  mkdir -p "$(dirname "$2")"
  # Back up a file that the host's owner installed there, so that a reset can restore it.
  if [ -z "$list_lost" ] && [ -f "$2" ] && [ ! -e "$kept$2" ] && ! grep -qs " $2\$" /var/lib/mainstay/installed; then
    mkdir -p "$(dirname "$kept$2")"
    cp -pL "$2" "$kept$2.mainstay-new"
    replace_file "$kept$2"
  fi
  # Record the file as Mainstay's first, in case the installation is interrupted.
  grep -qs " $2\$" /var/lib/mainstay/installed || echo "- 0 0 $2" >> /var/lib/mainstay/installed
  chmod 755 "$store/$1"
  if [ "$(stat -c %d "$store")" = "$(stat -c %d "$(dirname "$2")")" ]; then
    mv -f "$store/$1" "$2"
  else
    cp "$store/$1" "$2.mainstay-new"
    mv -f "$2.mainstay-new" "$2"
    rm -f "$store/$1"
  fi
  use_contexts "$2"
  remember_installed "$1" "$2"
}
# Unpacks the staged archive with the SHA-256 $1 next to $2, and atomically points the symbolic link $2 to it. The command $3 puts the new
# content to use before the archive is recorded as installed.
install_archive() {
  local new=$2-${1:0:16}
  # Keep the directory that is in use until the new one is complete.
  [ ! "$new" -ef "$2" ] || new=$new-again
  rm -rf "$new"
  mkdir -p "$new"
  tar -xmf "$store/$1" --no-same-owner -C "$new" || { rm -rf "$new"; return 1; }
  use_contexts "$new"
  find "$new" -type f -exec sync -d {} +
  ln -sfn "${new##*/}" "$2.mainstay-new"
  mv -fT "$2.mainstay-new" "$2"
  $3
  find "${2%/*}" -maxdepth 1 -name "${2##*/}-*" ! -path "$new" -exec rm -rf {} +
  if [ -d "$2/bin" ]; then remember_installed "$1" "$2/bin/."; else remember_installed "$1" "$2/lib/."; fi
  rm -f "$store/$1"
}
# Restores the SELinux labels of $1. With SELinux, systemd does not start a binary that still has the label of the directory it came from.
use_contexts() { [ ! -e /sys/fs/selinux/enforce ] || restorecon -R "$1"; }
# Records that $2 now matches the artifact with the SHA-256 $1.
remember_installed() {
  touch /var/lib/mainstay/installed
  grep -v " $2\$" /var/lib/mainstay/installed > /var/lib/mainstay/installed.new || [ $? = 1 ]
  echo "$1 $(stat -c '%s %Y' "$2") $2" >> /var/lib/mainstay/installed.new
  mv -f /var/lib/mainstay/installed.new /var/lib/mainstay/installed
}
# Restarts containerd and the kubelet if their binaries were replaced, because a service keeps running the binary that it started with. Pods
# keep running during the restart.
restart_replaced() {
  local unit pid
  for unit in containerd kubelet; do
    pid=$(systemctl show -p MainPID --value $unit.service 2> /dev/null) || pid=
    case $(readlink "/proc/${pid:-0}/exe" 2> /dev/null) in *' (deleted)') systemctl restart $unit.service ;; esac
  done
}
