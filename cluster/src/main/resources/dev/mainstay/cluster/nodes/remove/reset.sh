# Gives the host back as it was before Mainstay. Standard input: the text of /etc/hosts without our block.
# $2: the id of the cluster that it was seen to belong to, or - where it did not say. $3: the sha256 that /etc/hosts must have.
# Needs: digest files hosts-file input leftovers node ownership network/firewall/remove network/policies/rules network/wireguard/remove nodes/preparation/release private-files step-lock units nodes/hooks nodes/shutdown/logind wipe
take_input "$1"
one_at_a_time
is=$(identity clusterId)
[ "$2" = - ] || [ -z "$is" ] || [ "$is" = "$2" ] || fail host-changed-during-run "another run has added this host to a different cluster; nothing was changed" 75
becomes=$1 expected=$3
# Ends where /etc/hosts is neither what was seen nor what an earlier try has made of it: somebody's lines would be lost.
hosts_as_seen() {
  case $(hosts_digest) in
    "$expected" | "$becomes") ;;
    *) hosts_changed ;;
  esac
}
hosts_as_seen
# somebody's disk or share with more than this host's, as for the backups of several masters
mounted=$(awk '$2 ~ "^/(etc/kubernetes|etc/mainstay|var/lib/mainstay|var/lib/cni)/" {print $2}' /proc/mounts | sort -u | paste -sd ' ')
[ -z "$mounted" ] || fail volume-still-mounted "$mounted is a mount point whose content the reset would delete; nothing was changed on this host"
# a drill whose fault is there still; of what it broke only the packet filter's rules would outlive what follows
if [ -e /run/mainstay/drill/fault ]; then
  bash /run/mainstay/drill/heal.sh || ! grep -qxE 'master-black-hole|node-down' /run/mainstay/drill/fault || die "the fault of the running drill cannot be reverted"
fi
[ ! -e /etc/systemd/system/mainstay-mtu.service ] || systemctl disable -q --now mainstay-mtu.service || true
stop_units mainstay-drill-heal.timer mainstay-drill-heal.service
rm -rf /run/mainstay/drill
before_reset
systemctl is-active -q containerd.service || systemctl start containerd.service 2>/dev/null || true
if [ -x /usr/local/bin/kubeadm ] && [ -e /etc/mainstay/stage ]; then
  # the phase that is left out empties /var/lib/etcd, whosever it is, also on a worker
  timeout 180 kubeadm reset -f --skip-phases remove-etcd-member --cri-socket unix:///run/containerd/containerd.sock > /run/mainstay/reset.log 2>&1 || { tail -n 10 /run/mainstay/reset.log >&2; die "kubeadm reset failed"; }
fi
# The tunnel can take seconds to stop. Its filter stays until remove_wireguard.
systemctl stop --no-block mainstay-wireguard.service 2> /dev/null || true
# This needs an image, so it comes before the images are deleted.
forget_network_policies || echo "some firewall rules of NetworkPolicies could not be removed; a reboot removes them" >&2
systemctl stop mainstay-share.service 2>/dev/null || true
# Only masters have all of them; a list in which one is missing would not be stopped or disabled at all
for unit in mainstay-{etcd-backup,renewal,defrag,metrics}.{timer,service} mainstay-{repair,apiserver-watch,etcd-watch}.service kubelet.service mainstay-{proxy,hosts}.service; do
  systemctl stop $unit 2> /dev/null || true
  systemctl disable -q --no-reload $unit 2> /dev/null || true
done
theirs=
for unit in /{usr/,}lib/systemd/system/containerd.service; do [ ! -e $unit ] || theirs=yes; done
# what else lives in containerd stays, too, whoever installed it
shared=$theirs
# as an earlier try saw it, which may have come as far as deleting what tells
[ ! -e /etc/mainstay/containerd-shared ] || shared=yes
if [ -x /usr/local/bin/ctr ] && namespaces=$(timeout 20 ctr namespaces ls -q 2>/dev/null); then
  if grep -qvx -e k8s.io -e '' <<< "$namespaces"; then shared=yes; fi
  ctr -n k8s.io containers ls -q 2>/dev/null | xargs -r -n 1 ctr -n k8s.io tasks kill -s KILL 2>/dev/null || true
  ctr -n k8s.io containers ls -q 2>/dev/null | xargs -r ctr -n k8s.io containers rm 2>/dev/null || true
  ctr -n k8s.io images ls -q 2>/dev/null | xargs -r ctr -n k8s.io images rm --sync > /dev/null 2>&1 || true
elif [ -x /usr/local/bin/ctr ] && [ -d /var/lib/containerd ]; then
  shared=yes
  echo "/var/lib/containerd was kept, because containerd does not respond and the directory may contain data from other software" >&2
fi
if [ -n "$shared" ]; then
  # of a host that only has its artifacts yet the folder is not there
  mkdir -p /etc/mainstay
  touch /etc/mainstay/containerd-shared
fi
systemctl disable -q --now --no-reload containerd.service 2>/dev/null || true
awk '$2 ~ "^(/run/containerd|/run/netns/cni-)" {print $2}' /proc/mounts | sort -r | while read -r mount; do
  umount "$mount" 2>/dev/null || true
done
empty_state
[ -n "$shared" ] || [ ! -d /var/lib/containerd ] || find /var/lib/containerd -xdev -mindepth 1 -delete 2>/dev/null || true
if [ -e $etcd_user_created ]; then
  [ ! -d /var/lib/etcd ] || chown root:root /var/lib/etcd
  ! getent passwd etcd > /dev/null || userdel etcd || echo "the user etcd was kept, because it cannot be deleted" >&2
fi
for folder in /var/lib/etcd /var/lib/kubelet /var/lib/containerd; do
  rmdir "$folder" 2>/dev/null || true
done
forget_pod_network
remove_firewall
remove_wireguard
# stopping it all took a while
hosts_as_seen
write_hosts "$input"
if [ -f /var/lib/mainstay/installed ]; then
  while read -r sha256 size mtime path; do case $path in $tools/*) ;; *) rm -f "$path" ;; esac; done < /var/lib/mainstay/installed
fi
delete_folder ${tools%/*}
# of a node that an older Mainstay made
if [ -s /var/lib/mainstay/packages ]; then
  # shellcheck disable=SC2046  # a word for each package
  DEBIAN_FRONTEND=noninteractive dpkg --purge $(sort -u /var/lib/mainstay/packages) > /run/mainstay/dpkg.log 2>&1 || {
    tail -n 5 /run/mainstay/dpkg.log >&2
    echo "some packages were kept, because other packages now depend on them" >&2
  }
fi
rm -f /etc/systemd/system/mainstay-mtu.service /etc/systemd/system/containerd.service /etc/systemd/system/kubelet.service /etc/systemd/system/mainstay-proxy.service \
  /etc/systemd/system/mainstay-{hosts,repair}.service /etc/systemd/system/mainstay-{etcd-backup,renewal,defrag,metrics}.{service,timer} \
  /etc/systemd/system/mainstay-apiserver-watch.service /etc/systemd/system/mainstay-etcd-watch.service \
  /etc/systemd/system/containerd.service.d/mainstay-proxy.conf /etc/systemd/system/kubelet.service.d/50-mainstay-etcd.conf /etc/cloud/cloud.cfg.d/99-zz-mainstay-hosts.cfg \
  /etc/systemd/system/kubelet.service.d/{10-kubeadm,20-mainstay-start}.conf /etc/crictl.yaml \
  /etc/modules-load.d/mainstay.conf /etc/sysctl.d/90-mainstay.conf /etc/sysctl.d/99-zz-mainstay.conf \
  /etc/systemd/network/00-mainstay.network /etc/systemd/networkd.conf.d/00-mainstay.conf /etc/NetworkManager/conf.d/99-mainstay.conf
forget_metrics mainstay-etcd-backup
forget_metrics mainstay-node
rm -rf /run/mainstay/repair
rmdir /etc/systemd/system/{containerd,kubelet}.service.d /etc/systemd/networkd.conf.d 2>/dev/null || true
registry_mirrors | while read -r file; do
  rm -f "$file"
  rmdir "${file%/*}" /etc/containerd/certs.d /etc/containerd 2>/dev/null || true
done
forget_cni /etc/cni/net.d /opt/cni/bin
# what was there before ours
find $kept -type f ! -name '*.mainstay-new' 2> /dev/null | while read -r file; do
  path=${file#"$kept"}
  [ ! -e "$path" ] || continue
  mkdir -p "$(dirname "$path")"
  cp -p "$file" "$path.mainstay-new"
  replace_file "$path"
done
remove_graceful_shutdown
forget_package_policy
forget_preparation
for folder in /etc/kubernetes /var/lib/mainstay /var/lib/cni /run/flannel; do delete_folder $folder; done
rmdir /etc/cni/net.d /etc/cni /opt/cni/bin /opt/cni /opt/containerd/bin /opt/containerd/lib /opt/containerd 2>/dev/null || true
systemctl daemon-reload
systemctl reset-failed 2>/dev/null || true
if [ -n "$theirs" ]; then
  systemctl enable -q --now containerd.service
fi
# last of all: without it nothing tells that there is anything to reset
rm -f /run/mainstay/reset.log /run/mainstay/dpkg.log /run/mainstay/node-ip.env
delete_folder /etc/mainstay
