# Starts the adoption of this node by copying the files that it may change. $@: the files that Mainstay is going to write.
# Needs: kubeadm/plain ownership proxy step-lock
one_at_a_time
# In coreutils 9.1, "cp --parents" preserves attributes only from this directory.
cd /
if [ ! -d $originals ]; then
  mkdir -p /var/lib/mainstay
  mkdir -p -m 700 "${originals%/*}"
  rm -rf $originals.part
  mkdir -m 700 $originals.part
  for path in /etc/kubernetes/{*.conf,manifests,pki} /etc/hosts /etc/containerd /var/lib/kubelet/{*.yaml,*.env,pki} "$@"; do
    [ ! -e "$path" ] || [ -e "$originals.part$path" ] || cp -aH --parents "$path" $originals.part
  done
  sync -f $originals.part
  mv -T $originals.part $originals
fi
mkdir -p /etc/mainstay
if [ ! -e $unmanaged ]; then
  # A reset restores the owner's units from there.
  mkdir -p $kept
  for path in /etc/systemd/system/{containerd.service,kubelet.service,kubelet.service.d/10-kubeadm.conf}; do
    [ ! -f $path ] || cp -pL --parents $path $kept
  done
  touch $unmanaged
  sync -d $unmanaged /etc/mainstay
fi
lay_authority
