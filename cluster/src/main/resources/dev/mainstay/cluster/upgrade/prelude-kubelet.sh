# How kubelet gets the settings that the cluster file has.
# Needs: failures files kubelet-record
config=/var/lib/kubelet/config.yaml
# what it had before, as long as nobody has seen it run with the new ones
old=/var/lib/mainstay/kubelet-before.yaml
# The configuration with which it last ran well.
last_good_config() { if [ -e $old ]; then echo $old; else echo $config; fi; }
# Writes into $1/config.yaml what kubeadm makes of its documents in $1/kubeadm.yaml.
make_kubelet_config() {
  rm -rf "$1/new"
  mkdir "$1/new"
  # on a worker kubeadm would take the authority without its key for one that others sign with
  sed "/^kind: ClusterConfiguration/a certificatesDir: $1/pki" "$1/kubeadm.yaml" > "$1/new/kubeadm.yaml"
  KUBEADM_INIT_DRYRUN_DIR=$1/new kubeadm init phase kubelet-start --dry-run --config "$1/new/kubeadm.yaml" > "$log" 2>&1 || kubeadm_error "$log"
  [ -s "$1/new/config.yaml" ] || die "kubeadm did not write a kubelet configuration"
  sed "s|$1/pki/|/etc/kubernetes/pki/|" "$1/new/config.yaml" > "$1/config.yaml"
}
# What processors and memory may be assigned by, as file $1 has it.
assigns_by() { awk '/^[a-zA-Z]/ {on = /^(cpuManager|memoryManager|topologyManager|reserved|kubeReserved|systemReserved)/} on' "$1"; }
# Lets kubelet have file $1 from its next start on.
lay_kubelet_config() {
  install -m 644 "$1" $config.mainstay-new
  if [ "$(assigns_by "$1")" != "$(assigns_by $config)" ]; then
    # with what it assigned by other rules it would not start
    systemctl stop kubelet.service
    rm -f /var/lib/kubelet/{cpu,memory}_manager_state
  fi
  replace_file $config
}
# Remembers the settings $1/settings.yaml: by them the next plan knows what kubelet was given.
remember_kubelet_settings() {
  install -m 644 "$1/settings.yaml" /etc/mainstay/kubelet-settings.yaml.mainstay-new
  replace_file /etc/mainstay/kubelet-settings.yaml
  rm -f $old
  remember_what_kubelet_reads $config
}
# How often systemd has started kubelet again because it ended by itself.
kubelet_restarts() { systemctl show -p NRestarts --value kubelet.service; }
# Its last error, or else its last lines.
kubelet_said() {
  local lines
  lines=$(kubelet_journal)
  kubelet_error <<< "$lines" | grep . || tail -n 3 <<< "$lines"
}
