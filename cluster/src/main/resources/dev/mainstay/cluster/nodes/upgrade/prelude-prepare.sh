# Prepares the upgrade of a master before anything is stopped.
# Needs: nodes/settings/kube-proxy clients components digest failures nodes/upgrade/begin nodes/upgrade/kubelet
components="etcd kube-apiserver kube-controller-manager kube-scheduler"
configuration_of_cluster() { kubectl_here --request-timeout 20s -n kube-system get configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}'; }
image_of() { sed -n 's/^ *image: //p' "$work/new/$1.yaml"; }
# Writes the new manifests and the new kubelet configuration to $work, unless they already exist and their inputs are unchanged. Fails if
# the new version rejects this master's settings. The arguments are the new binaries, as pairs of SHA256 DESTINATION.
prepare_master() {
  local settings made component image images refused fresh=
  install_new kubeadm "$@"
  settings=$(configuration_of_cluster) || settings=
  if [ -n "$settings" ]; then
    echo "$settings" > $work/cluster.yaml
  else
    # An interrupted run may have stopped the API server. The copy that it saved is used in that case.
    [ -e $work/ready ] && [ -s $work/cluster.yaml ] || die "cannot read the ConfigMap kubeadm-config on this master; nothing was stopped"
  fi
  # Digest the inputs. The version is normalized, because the first master that is upgraded writes the new one to the ConfigMap.
  made=$({
    sed "s/^kubernetesVersion: .*/kubernetesVersion: $version/" $work/cluster.yaml
    cat "$input" /etc/mainstay/patches/*
    sed -n '/ \/usr\/local\/bin\/kubeadm$/s/ .*//p' /var/lib/mainstay/installed
  } | digest)
  if [ "$(cat $work/prepared 2> /dev/null)" != "$made" ]; then
    fresh=yes
    rm -f $work/prepared
    make_manifests
    make_kubelet_config $work/settings
  fi
  mapfile -t images < <(for component in $components; do image_of $component; done)
  crictl inspecti -q "${images[@]}" > /dev/null 2>&1 || for image in "${images[@]}"; do
    crictl inspecti -q "$image" > /dev/null 2>&1 || crictl pull "$image" > /dev/null 2>&1 ||
      fail artifact-not-on-host "the image $image is missing on this host; nothing was stopped"
  done
  if [ -n "$fresh" ] && [ ! -e $work/swapped ]; then
    refused=$(refused_by_etcd)
    [ -z "$refused" ] || refuse_upgrade etcd-version-incompatible "$refused; nothing was stopped"
    refused=$(
      refused_flags $work/new/kube-apiserver.yaml &
      # These two components have a patch only if the cluster file sets flags for them.
      for component in kube-controller-manager kube-scheduler; do
        [ ! -e $work/patches/${component}0+strategic.yaml ] || refused_flags $work/new/$component.yaml &
      done
      [ ! -s $work/kube-proxy.yaml ] || refused_by_kube_proxy $work/kube-proxy.yaml
      wait
    )
    [ -z "$refused" ] || refuse_upgrade component-settings-rejected "Kubernetes $version rejects the settings; nothing was stopped:
$refused"
  fi
  [ -n "$fresh" ] || return 0
  sync -f $work
  echo "$made" > $work/prepared
}
make_manifests() {
  local phase component
  rm -rf $work/new $work/patches
  mkdir -p $work/new $work/patches
  cp /etc/mainstay/patches/* $work/patches/
  # With the manifest from kubeadm's upgrade, etcd would start a new, empty cluster if its data were lost.
  echo '[{"op": "add", "path": "/spec/containers/0/command/-", "value": "--initial-cluster-state=existing"}]' > $work/patches/etcd1+json.json
  { cat $work/pods.yaml; echo ---; sed "s/^kubernetesVersion: .*/kubernetesVersion: $version/" $work/cluster.yaml; } > $work/config.yaml
  for phase in "control-plane all" "etcd local"; do
    # shellcheck disable=SC2086  # two words
    KUBEADM_INIT_DRYRUN_DIR=$work/new kubeadm init phase $phase --config $work/config.yaml --dry-run > $log 2>&1 || kubeadm_error $log
  done
  for component in $components; do
    [ -s $work/new/$component.yaml ] || die "kubeadm did not write a manifest for $component; nothing was stopped; kubeadm's output directory contains: $(ls -R $work/new | tr '\n' ' ')"
    chmod 600 $work/new/$component.yaml
  done
}
# Prints the minor version of etcd in manifest $1, such as 3.6.
etcd_minor() { sed -n 's/^ *image: [^@]*:v\{0,1\}\([0-9]*[.][0-9]*\).*/\1/p' "$1" 2> /dev/null || true; }
# Prints why etcd cannot go from this master's version to the new one, if it cannot. etcd upgrades one minor version at a time and never
# downgrades.
refused_by_etcd() {
  local from to
  from=$(etcd_minor /etc/kubernetes/manifests/etcd.yaml) to=$(etcd_minor $work/new/etcd.yaml)
  [ -n "$from" ] && [ -n "$to" ] || return 0
  case $to in
    "$from" | "${from%.*}.$((${from#*.} + 1))") ;;
    *) echo "Kubernetes $version ships etcd $to, which cannot read the data of etcd $from on this master" ;;
  esac
}
# Fails with code $1 and message $2 before anything has stopped.
refuse_upgrade() {
  [ -e $work/ready ] || rm -rf $work
  fail "$1" "$2"
}
