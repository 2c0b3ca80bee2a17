# The part of observe.sh that NodeRuntime reads.
# Needs: manifests running static-processes
# Prints "other-manifest PATH CONTENT", both in base64, for each file that the kubelet reads as a static pod, except kubeadm's own four.
other_manifests() {
  local file
  for file in /etc/kubernetes/manifests/*; do
    case ${file##*/} in etcd.yaml | kube-apiserver.yaml | kube-controller-manager.yaml | kube-scheduler.yaml) continue ;; esac
    [ ! -f "$file" ] || echo "other-manifest $(printf %s "$file" | base64 -w0) $(head -c 100000 "$file" | base64 -w0)"
  done
}
# Prints "running COMPONENT MANIFEST_AGE_SECONDS IMAGE COMMAND_LINE" for each running control plane component. COMMAND_LINE is in base64.
# Prints "stopped COMPONENT" for the others.
running_components() {
  local changed manifest component pid image
  [ -f /etc/kubernetes/manifests/kube-apiserver.yaml ] || return 0
  for component in kube-controller-manager kube-scheduler; do [ -f /etc/kubernetes/manifests/$component.yaml ] || echo "stopped $component"; done
  stat -c '%Z %n' /etc/kubernetes/manifests/{etcd,kube-{apiserver,controller-manager,scheduler}}.yaml | while read -r changed manifest; do
    component=${manifest##*/} component=${component%.yaml}
    pid=${static_processes[$component]:-}
    [ -n "$pid" ] || { echo "stopped $component"; continue; }
    find_image_of_process "$pid"
    echo -n "running $component $((EPOCHSECONDS - changed)) ${image:--} "
    base64 -w0 < "/proc/$pid/cmdline"
    echo
  done
} 2> /dev/null
# Prints "missing-image IMAGE" for each image that containerd does not have and that the control plane, or the rollback of an interrupted
# upgrade, needs. $1: containerd's images.
missing_images() {
  local image
  [ -f /etc/kubernetes/manifests/kube-apiserver.yaml ] || return 0
  for image in $(manifest_images /etc/kubernetes/manifests/{etcd,kube-{apiserver,controller-manager,scheduler}}.yaml /var/lib/mainstay/upgrade/old/{etcd,kube-*}.yaml); do
    [[ $'\n'$1$'\n' = *$'\n'"$image"$'\n'* ]] || echo "missing-image $image"
  done
}
# Prints "link-mtu BYTES" for the interface that carries flannel's traffic.
link_mtu() {
  local file
  for file in /sys/class/net/flannel{.1,-v6.1}/lower_*/mtu; do
    [ ! -f "$file" ] || { echo "link-mtu $(< "$file")"; return 0; }
  done
  # The backend host-gw has no tunnel.
  [ -f /run/flannel/subnet.env ] && [ -s /etc/mainstay/address ] || return 0
  file=/sys/class/net/$(ip -o address show to "$(< /etc/mainstay/address)" 2> /dev/null | awk '{print $2; exit}')/mtu
  [ ! -f "$file" ] || echo "link-mtu $(< "$file")"
}
