# What the upgrades of masters and workers share.
# Needs: provision/artifacts units write-files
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
back=mainstay-kubelet-back
forget_timer() {
  stop_units $back.timer $back.service
  systemctl reset-failed $back.timer $back.service 2> /dev/null || true
}
# Lets kubelet rest: whatever ends this script, it starts again.
rest_kubelet() {
  forget_timer
  systemd-run --quiet --unit $back --on-active 5min systemctl start kubelet.service 8>&-
  trap 'rm -f "${input:-}"; systemctl start kubelet.service' EXIT
  systemctl stop kubelet.service
}
wake_kubelet() {
  # kubelet has no such flag since 1.35, and kubeadm takes it away only when kubelet has to run already
  ! grep -qs -e --pod-infra-container-image /var/lib/kubelet/kubeadm-flags.env ||
    sed -i -E 's/ ?--pod-infra-container-image=[^ "]*//' /var/lib/kubelet/kubeadm-flags.env
  systemctl start kubelet.service
  trap 'rm -f "${input:-}"' EXIT
  forget_timer
}
