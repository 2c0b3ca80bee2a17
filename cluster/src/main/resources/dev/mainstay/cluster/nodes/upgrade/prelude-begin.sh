# Functions for the upgrades of both masters and workers.
# Needs: hosts/delivery/artifacts write-files
work=/var/lib/mainstay/upgrade log=/var/lib/mainstay/log/upgrade.log
# Writes kubeadm's configuration files from $input.
take_files() {
  rm -rf $work/files
  mkdir -p -m 700 $work $work/settings $work/files
  mkdir -p /var/lib/mainstay/log
  write_files
}
# Records the upgrade to $version. If it is interrupted at any later point, the next plan resumes with this node.
begin_upgrade() {
  take_files
  echo "$version" > $work/version
}
# Saves the host's current binary $1 as $2, so that it remains available after it is replaced.
keep_binary() {
  # Prefer a hard link, because copying 60 MB is slow.
  ln -f "/usr/local/bin/$1" "$2.new" 2> /dev/null || cp -p "/usr/local/bin/$1" "$2.new"
  mv -f "$2.new" "$2"
}
# Installs either kubeadm ($1 is "kubeadm") or the other new binaries ($1 is "others"). The remaining arguments are pairs of SHA256
# DESTINATION.
install_new() {
  local which=$1 is
  shift
  while [ $# -ge 2 ]; do
    is=others
    [ "${2##*/}" != kubeadm ] || is=kubeadm
    if [ $is = "$which" ] && [ -f "$store/$1" ]; then install_binary "$1" "$2"; fi
    shift 2
  done
}
