# Describes a node of a kubeadm cluster. Changes nothing. The output contains secrets. It has the lines of certificates_here, and these:
#   file PATH CONTENT   a configuration file; both in base64
#   text NAME BASE64    the output of a command
#   unit UNIT PATH      a file that defines or configures a systemd unit
# Needs: kubeadm/plain certificates failed-reads ownership
set +e
stop_on_failed_reads
work=$(mktemp -d /run/mainstay-inspect.XXXXXX)
trap 'rm -rf "$work"' EXIT
export KUBECACHEDIR=$work/cache
text() { echo "text $1 $(base64 -w0)"; }
# required NAME COMMAND...: prints the output of a command without which the adoption would lose or replace a setting.
required() {
  "${@:2}" > "$work/output" 2> "$work/error" || die "cannot determine $1: $(tail -n 1 "$work/error")"
  text "$1" < "$work/output"
}
files() {
  local path
  for path; do [ ! -f "$path" ] || echo "file $(printf %s "$path" | base64 -w0) $(base64 -w0 "$path")"; done
}
manifests=/etc/kubernetes/manifests
flag() { sed -n "s/^ *- ['\"]\{0,1\}--$2=\([^'\" ]*\).*/\1/p" "$manifests/$1.yaml" | tail -n 1; }

[ -e $unmanaged ] || identity cluster | text managed-cluster
[ ! -s $unmanaged ] || identity clusterId | text released
sed -n 's/^ *server: //p' /etc/kubernetes/{admin,kubelet}.conf 2> /dev/null | head -n 1 | text endpoint
sha256sum /etc/kubernetes/pki/ca.crt 2> /dev/null | cut -c1-64 | text ca
kubelet=$(systemctl show -p MainPID --value kubelet.service)
{ "/proc/$kubelet/exe" --version || kubelet --version; } 2> /dev/null | text kubelet-version
files $manifests/* /var/lib/kubelet/{config,instance-config}.yaml /etc/containerd/{certs.d/*/hosts,conf.d/*}.toml
for unit in kubelet containerd; do
  paths=$(systemctl show -p FragmentPath,DropInPaths,EnvironmentFiles --value $unit.service) || die "cannot list the files of $unit.service"
  for path in $paths; do
    [ ! -f "$path" ] || { echo "unit $unit $path"; files "$path"; }
  done
done
files /etc/default/kubelet

pid=$(systemctl show -p MainPID --value containerd.service)
if [ "${pid:-0}" != 0 ]; then
  config=$(tr '\0' ' ' < "/proc/$pid/cmdline" | sed -nE 's/.* (-c|--config)[ =]([^ ]+).*/\2/p')
  required containerd-version "/proc/$pid/exe" --version
  text containerd-config-path <<< "${config:-/etc/containerd/config.toml}"
  # containerd 2.0 leaves the plugin settings of an older file format out of its dump.
  case $("/proc/$pid/exe" --version) in *[v\ ]2.0.*) dump=migrate ;; *) dump=dump ;; esac
  "/proc/$pid/exe" ${config:+--config "$config"} config $dump 2> /dev/null | text containerd-config
  required containerd-defaults "/proc/$pid/exe" config default
  ls /etc/docker/certs.d 2> /dev/null | text docker-certificates
  ! command -v ctr > /dev/null || required complete-images ctr -n k8s.io images check -q
else
  grep -so /etc/mainstay/containerd.toml /etc/systemd/system/containerd.service | text containerd-config-path
fi

# Prints what kubeadm generates for this master without any custom setting. Every difference from that is a setting of the owner.
kubeadm_defaults() {
  local phase name
  cat > "$work/kubeadm.yaml" << EOF
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: "$(flag kube-apiserver advertise-address)"}
nodeRegistration: {name: node, criSocket: "unix:///run/containerd/containerd.sock"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: "$(kubeadm version -o short | tee "$work/version")"
networking:
  podSubnet: "$(flag kube-controller-manager cluster-cidr)"
  serviceSubnet: "$(flag kube-apiserver service-cluster-ip-range)"
  dnsDomain: $(sed -n 's/^clusterDomain: //p' /var/lib/kubelet/config.yaml)
EOF
  text kubeadm-version < "$work/version"
  mkdir "$work/out"
  for phase in "control-plane all" "etcd local" kubelet-start; do
    # shellcheck disable=SC2086  # words
    KUBEADM_INIT_DRYRUN_DIR=$work/out kubeadm init phase $phase --config "$work/kubeadm.yaml" --dry-run > /dev/null 2> "$work/error" ||
      { grep -v '^To see the stack trace' "$work/error" | tail -n 1 | text kubeadm-error; return; }
  done
  for name in etcd kube-apiserver kube-controller-manager kube-scheduler config; do text "default-$name" < "$work/out/$name.yaml"; done
  required default-kube-proxy kubeadm init phase addon kube-proxy --config "$work/kubeadm.yaml" --print-manifest
}
if [ -f $manifests/kube-apiserver.yaml ]; then
  kubeadm_defaults
  if kubectl_plain get --raw /api/v1/nodes > "$work/nodes" 2> "$work/error" &&
    kubectl_plain -n kube-system get configmap/{kubeadm-config,kube-proxy} daemonset/kube-proxy deployment/coredns service/kube-dns --ignore-not-found -o json > "$work/objects" 2> "$work/error"; then
    text nodes < "$work/nodes"
    text objects < "$work/objects"
  else
    tail -n 1 "$work/error" | text api-error
    # The kubelet's copy of the ConfigMap.
    for path in /var/lib/kubelet/pods/*/volumes/kubernetes.io~configmap/kube-proxy/config.conf; do [ ! -f "$path" ] || text kube-proxy < "$path"; done
  fi
fi
certificates_here disk
echo end
