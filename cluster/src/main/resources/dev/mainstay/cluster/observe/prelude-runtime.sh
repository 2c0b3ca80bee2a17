# Reports what runs on a host.
# Needs: faults health observe/host-files running static-processes
report_units() {
  local text
  text=$(systemctl show -p Id,ActiveState,UnitFileState containerd.service kubelet.service mainstay-{proxy,apiserver-watch,etcd-watch}.service \
    mainstay-{etcd-backup,renewal,defrag,metrics,volume-backup,volume-cleanup,acme}.timer \
    mainstay-{mtu,repair,virtual-ip,api-failover,node-failover,shutdown,firewall,wireguard}.service \
    systemd-{networkd,resolved}.service NetworkManager.service) ||
    [ ! -d /run/systemd/system ] || die "systemd does not report the state of its units"
  say_text units "$text"
}
report_artifacts() {
  local text
  say_files /var/lib/mainstay/installed
  [ -S /run/containerd/containerd.sock ] && [ -f /var/lib/mainstay/imported ] || return 0
  say_files /var/lib/mainstay/imported
  ! read_cached images $containerd_database ctr -n k8s.io images ls -q 2> /dev/null || say_text images "$text"
  # The rollback of an interrupted upgrade needs the images of these.
  say_files /var/lib/mainstay/upgrade/old/{etcd,kube-*}.yaml
}
report_kubelet() {
  local text
  say_files /var/lib/kubelet/config.yaml /etc/resolv.conf /run/systemd/resolve/resolv.conf /etc/mainstay/pod-resolv.conf
  read_text /var/lib/kubelet/config.yaml
  [[ ! $'\n'$text =~ $'\nresolvConf:'\ *\"?(/[^\"$'\n']*) ]] || [ -e "${BASH_REMATCH[1]}" ] || say nameservers-gone "${BASH_REMATCH[1]}"
  [ ! -x /usr/local/bin/kubelet ] || ! read_cached kubelet /usr/local/bin/kubelet /usr/local/bin/kubelet --version 2> /dev/null ||
    say kubelet "${text#Kubernetes }"
}
# Prints the files that the kubelet reads as static pods, and the image and the command line of each running control plane component.
report_static_pods() {
  local file text component image
  for file in "$manifests"/*; do ! read_text "$file" 100000 || say_text "$file" "$text"; done
  for component in "${!static_processes[@]}"; do
    find_image_of_process "${static_processes[$component]}"
    say process "$component $image"
    say_parts "command $component" "/proc/${static_processes[$component]}/cmdline" 2> /dev/null
  done
}
report_control_plane() {
  local ready='' mounted block='/^# BEGIN mainstay /,/^# END mainstay /{/^#/!p}'
  if [ -f $manifests/kube-apiserver.yaml ]; then
    api_serves && ready=1 && say ready 1
    [ -n "$ready" ] || [[ $(etcd_says /health) != *'ALARM CORRUPT'* ]] || say hazard "etcd-corrupt -"
  fi
  [ -n "$ready" ] || [ ! -e /etc/mainstay/stage ] || etcd_crash
  if [ -f $manifests/etcd.yaml ]; then
    [ -d /var/lib/etcd/member/wal ] && { [ -n "$ready" ] || ! has_etcd_lost_its_log; } || say etcd-data-lost 1
  fi
  mounted=/proc/${static_processes[etcd]:-}/root/etc/hosts
  # Some cloud images replace the file at each boot. configure.sh also updates the copy that etcd has kept.
  [ ! -d /var/lib/etcd/member ] || [ ! -e "$mounted" ] || [ "$mounted" -ef /etc/hosts ] ||
    [ "$(sed -n "$block" "$mounted")" = "$(sed -n "$block" /etc/hosts)" ] || say etcd-sees-other-hosts 1
}
# A member that starts without its data begins a new log, and exits when the leader relies on the old one.
has_etcd_lost_its_log() {
  ls -t /var/log/pods/kube-system_etcd-*/etcd/*.log 2> /dev/null | head -n 2 | xargs -r tail -qc 100000 |
    grep -q 'Was the raft log corrupted, truncated, or lost'
}
