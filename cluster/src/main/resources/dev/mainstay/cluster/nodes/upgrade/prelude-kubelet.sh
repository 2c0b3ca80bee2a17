# Applies the kubelet settings of the cluster file.
# Needs: failures files kubelet-record
config=/var/lib/kubelet/config.yaml
# The previous configuration. It is kept until the kubelet is verified to run with the new settings.
old=/var/lib/mainstay/kubelet-before.yaml
# Prints the path of the last configuration with which the kubelet was healthy.
last_good_config() { if [ -e $old ]; then echo $old; else echo $config; fi; }
# Writes $1/config.yaml, the kubelet configuration that kubeadm generates from $1/kubeadm.yaml.
make_kubelet_config() {
  rm -rf "$1/new"
  mkdir "$1/new"
  # Use another certificate directory. A worker has the CA certificate without its key, which kubeadm would mistake for an external CA.
  sed "/^kind: ClusterConfiguration/a certificatesDir: $1/pki" "$1/kubeadm.yaml" > "$1/new/kubeadm.yaml"
  KUBEADM_INIT_DRYRUN_DIR=$1/new kubeadm init phase kubelet-start --dry-run --config "$1/new/kubeadm.yaml" > "$log" 2>&1 || kubeadm_error "$log"
  [ -s "$1/new/config.yaml" ] || die "kubeadm did not write a kubelet configuration"
  sed "s|$1/pki/|/etc/kubernetes/pki/|" "$1/new/config.yaml" > "$1/config.yaml"
}
# Prints the settings in file $1 that determine how CPUs and memory are assigned.
assigns_by() { awk '/^[a-zA-Z]/ {on = /^(cpuManager|memoryManager|topologyManager|reserved|kubeReserved|systemReserved)/} on' "$1"; }
# Installs file $1 as the kubelet's configuration, which takes effect at its next start.
lay_kubelet_config() {
  # Keep the mode, which a security profile may have restricted.
  install -m "$(stat -c %a $config 2> /dev/null || echo 644)" "$1" $config.mainstay-new
  if [ "$(assigns_by "$1")" != "$(assigns_by $config)" ]; then
    # The kubelet does not start if its saved CPU and memory assignments were made with other settings.
    systemctl stop kubelet.service
    rm -f /var/lib/kubelet/{cpu,memory}_manager_state
  fi
  replace_file $config
}
# Records $1/settings.yaml, so that the next plan knows which settings the kubelet has.
remember_kubelet_settings() {
  install -m 644 "$1/settings.yaml" /etc/mainstay/kubelet-settings.yaml.mainstay-new
  replace_file /etc/mainstay/kubelet-settings.yaml
  rm -f $old
  # Delete the serving certificate that the kubelet no longer uses. Nothing renews it, so it would be reported when it expires.
  if ! grep -q '^tlsCertFile:' $config; then
    if grep -q '^serverTLSBootstrap: true' $config; then rm -f /var/lib/kubelet/pki/kubelet.{crt,key}; else rm -f /var/lib/kubelet/pki/kubelet-server-*.pem; fi
  fi
  remember_what_kubelet_reads $config
}
# Prints how many times systemd has restarted the kubelet after it exited by itself.
kubelet_restarts() { systemctl show -p NRestarts --value kubelet.service; }
# Prints the kubelet's last error, or its last log lines if there is no error.
kubelet_said() {
  local lines
  lines=$(kubelet_journal)
  kubelet_error <<< "$lines" | grep . || tail -n 3 <<< "$lines"
}
