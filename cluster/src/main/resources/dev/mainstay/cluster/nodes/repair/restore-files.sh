# Restores the lost files $3... of this node. Restarts the kubelet if it reads one of them. $1: the name of the Node. $2: its last address.
# Needs: certificates/damage files health nodes/repair/setup step-lock
one_at_a_time
[[ ${*:3} != */var/lib/kubelet/* ]] || ! findmnt --fstab /var/lib/kubelet > /dev/null 2>&1 || mountpoint -q /var/lib/kubelet ||
  die "/etc/fstab lists /var/lib/kubelet, but it is not mounted. Mount it, and restart the kubelet" 6
mkdir -p /etc/kubernetes/manifests /var/lib/kubelet /var/lib/mainstay
for file in "${@:3}"; do
  [ ! -s "$file" ] || continue
  new=$file.mainstay-new
  case $file in
    /etc/mainstay/address) echo "$2" > "$new" ;;
    /var/lib/mainstay/hosts) cat /etc/hosts > "$new" ;;
    /var/lib/kubelet/kubeadm-flags.env) echo "KUBELET_KUBEADM_ARGS=\"--hostname-override=$1\"" > "$new" ;;
    *)
      has_copy "$file" || die "this host has no complete copy of $file"
      # The kubelet would run a temporary file beside a manifest.
      [[ $file != /etc/* ]] || new=/etc/kubernetes/restored.mainstay-new
      install -m 600 "$kubelet_read/${file##*/}" "$new"
      ;;
  esac
  replace_file "$file" "$new"
done
[[ ${*:3} = */kube* ]] || exit 0
systemctl reset-failed kubelet.service 2> /dev/null || true
systemctl restart kubelet.service
# A timeout is no failure, because etcd may still need other masters. The next plan also repairs the certificates.
[ -s /etc/kubernetes/manifests/kube-apiserver.yaml ] && [ -z "$(report_damage)" ] || exit 0
deadline=$((SECONDS + 60))
until api_serves || [ $SECONDS -ge $deadline ]; do sleep 0.5; done
