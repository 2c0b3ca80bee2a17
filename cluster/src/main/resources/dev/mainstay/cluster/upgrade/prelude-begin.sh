# What the upgrades of masters and workers share.
# Needs: provision/artifacts write-files
work=/var/lib/mainstay/upgrade log=/var/lib/mainstay/log/upgrade.log
# Takes kubeadm's configuration from $input.
take_files() {
  rm -rf $work/files
  mkdir -p -m 700 $work $work/settings $work/files
  mkdir -p /var/lib/mainstay/log
  write_files
}
# From now on, wherever the upgrade to $version ends, the next plan goes on with this node.
begin_upgrade() {
  take_files
  echo "$version" > $work/version
}
# Keeps the binary $1 that this host has as $2, whatever takes its place.
keep_binary() {
  # a link, as 60 MB take a while
  ln -f "/usr/local/bin/$1" "$2.new" 2> /dev/null || cp -p "/usr/local/bin/$1" "$2.new"
  mv -f "$2.new" "$2"
}
# Installs kubeadm ($1: kubeadm), or the other new binaries ($1: others), of those that follow.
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
