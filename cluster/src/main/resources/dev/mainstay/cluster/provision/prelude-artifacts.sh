# What scripts share that take and install artifacts.
# Needs: digest files ownership transfer
store=/var/lib/mainstay/artifacts
# what came over a slow line, for other hosts, and the port where they get it
shared=/var/lib/mainstay/shared
shared_port=7446
# Takes the artifact with the sha256 $1, the name $2 and $3 bytes from standard input into the store: a line FORM BYTES and so many
# bytes, as they are ("plain") or compressed ("gzip"); what came compressed stays beside it, in $store/$1.gz.part.
take_artifact() {
  local form bytes file=$store/$1
  read -r -t "${stall_seconds:-300}" form bytes || not_whole "$2" "$3"
  # into the file first and the digest from there: half the work of a pipe through both
  "${receive:-take_bytes}" "$bytes" "$file.part" || not_whole "$2" "$3"
  if [ "$form" = gzip ]; then
    mv "$file.part" "$file.gz.part"
    gzip -dc < "$file.gz.part" > "$file.part" || not_whole "$2" "$3"
  fi
  keep_verified "$1" "$2"
}
# Makes $store/$1.part the artifact with the sha256 $1 and the name $2, if that is its digest.
keep_verified() {
  local got file=$store/$1
  got=$(digest < "$file.part")
  [ "$got" = "$1" ] || { rm -f "$store"/*.part; die "$2 arrived with SHA-256 $got instead of $1" 65; }
  mv "$file.part" "$file"
}
# Ends because $1, of $2 bytes, is not here whole.
not_whole() {
  local free
  rm -f "$store"/*.part
  free=$(df -PB1 "$store" | awk 'NR == 2 {print $4}')
  [ "$free" -gt "$2" ] || fail host-out-of-space "not enough disk space: $1 needs $(($2 / 1048576)) MiB, but $store has $((free / 1048576)) MiB free"
  [ -z "${peer:-}" ] || fail peer-transfer-stalled "$1 did not arrive completely: the transfer from $peer stalled or was closed" 75
  fail transfer-incomplete "$1 did not arrive completely" 75
}
is_sharing() { [ -e $shared/word ] && systemctl is-active -q mainstay-share.service; }
# a node whose list of them was lost has nobody else's programs in their places
list_lost=
[ -e /var/lib/mainstay/installed ] || [ ! -e /etc/mainstay/node.json ] || list_lost=yes
# Fails unless the binaries that follow, SHA256 DESTINATION again and again, wait in the store or are installed.
need_binaries() {
  while [ $# -ge 2 ]; do
    [ -f "$store/$1" ] || grep -qs "^$1 .* $2\$" /var/lib/mainstay/installed || fail artifact-not-on-host "${2##*/} is missing on this host"
    shift 2
  done
}
# Puts the binary with the sha256 $1, which waits in the store, to $2 in one instant, and remembers it: by that list the next look
# knows what is here, and reset.sh what goes.
install_binary() {
  mkdir -p "$(dirname "$2")"
  # what its owner had there comes back with reset
  if [ -z "$list_lost" ] && [ -f "$2" ] && [ ! -e "$kept$2" ] && ! grep -qs " $2\$" /var/lib/mainstay/installed; then
    mkdir -p "$(dirname "$kept$2")"
    cp -pL "$2" "$kept$2.mainstay-new"
    replace_file "$kept$2"
  fi
  # from now on it is ours, also where this breaks off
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
# Unpacks the archive with the sha256 $1, which waits in the store, beside $2, and lets that lead there in one instant. $3, a command,
# makes use of it before it is noted as installed.
install_archive() {
  local new=$2-${1:0:16}
  # what is in use stays until the other is whole
  [ ! "$new" -ef "$2" ] || new=$new-again
  rm -rf "$new"
  mkdir -p "$new"
  tar -xmf "$store/$1" --no-same-owner -C "$new" || { rm -rf "$new"; return 1; }
  use_contexts "$new"
  find "$new" -type f -exec sync {} +
  ln -sfn "${new##*/}" "$2.mainstay-new"
  mv -fT "$2.mainstay-new" "$2"
  $3
  find "${2%/*}" -maxdepth 1 -name "${2##*/}-*" ! -path "$new" -exec rm -rf {} +
  remember_installed "$1" "$2/bin/."
  rm -f "$store/$1"
}
# Where SELinux is on, systemd starts no program that has the label of the folder it came from.
use_contexts() { [ ! -e /sys/fs/selinux/enforce ] || restorecon -R "$1"; }
# Notes that $2 is now as the artifact with the sha256 $1 has it.
remember_installed() {
  touch /var/lib/mainstay/installed
  grep -v " $2\$" /var/lib/mainstay/installed > /var/lib/mainstay/installed.new || true
  echo "$1 $(stat -c '%s %Y' "$2") $2" >> /var/lib/mainstay/installed.new
  mv -f /var/lib/mainstay/installed.new /var/lib/mainstay/installed
}
# A service goes on with the program that it began with; pods go on when it is restarted.
restart_replaced() {
  local unit pid
  for unit in containerd kubelet; do
    pid=$(systemctl show -p MainPID --value $unit.service 2> /dev/null) || pid=
    case $(readlink "/proc/${pid:-0}/exe" 2> /dev/null) in *' (deleted)') systemctl restart $unit.service ;; esac
  done
}
