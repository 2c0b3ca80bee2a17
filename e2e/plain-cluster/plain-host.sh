#!/usr/bin/env bash
# Installs containerd and Kubernetes from /root/bundle, as their documentation describes. plain-cluster.sh runs it on each host.
# $1: the pause image. $2: if set, Kubernetes is installed as the package /root/kubernetes.deb, and the host's own containerd is used.
set -eu
pause=$1 packages=${2:-}
cd /root/bundle
root='' bin=/usr/local/bin units=/etc/systemd/system
[ -z "$packages" ] || root=$PWD/package bin=/usr/bin units=/lib/systemd/system
grep ' binary ' list | while read -r file _ offset size to; do
  [ -z "$packages" ] || [[ ! $to =~ /(containerd.*|ctr|runc)$ ]] || continue
  to=$root${to/\/usr\/local\/bin/$bin}
  mkdir -p "${to%/*}"
  dd if="$file" of="$to" bs=1M iflag=skip_bytes,count_bytes skip="$offset" count="$size" status=none
  chmod 755 "$to"
done
mkdir -p "$root$units/kubelet.service.d" /etc/containerd
cat > "$root$units/kubelet.service" << EOF
[Service]
ExecStart=$bin/kubelet
Restart=always
RestartSec=10
[Install]
WantedBy=multi-user.target
EOF
cat > "$root$units/kubelet.service.d/10-kubeadm.conf" << EOF
[Service]
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf"
Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml"
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
EnvironmentFile=-/etc/default/kubelet
ExecStart=
ExecStart=$bin/kubelet \$KUBELET_KUBECONFIG_ARGS \$KUBELET_CONFIG_ARGS \$KUBELET_KUBEADM_ARGS \$KUBELET_EXTRA_ARGS
EOF
if [ -n "$packages" ]; then
  mkdir "$root/DEBIAN"
  printf '%s\n' 'Package: kubernetes' 'Version: 1' 'Architecture: all' 'Maintainer: test' 'Description: test' > "$root/DEBIAN/control"
  printf '%s\n' '#!/bin/sh' 'systemctl daemon-reload' 'systemctl try-restart kubelet containerd' > "$root/DEBIAN/postinst"
  chmod 755 "$root/DEBIAN/postinst"
  dpkg-deb -Znone -b "$root" /root/kubernetes.deb
  dpkg -i /root/kubernetes.deb
else
  cat > $units/containerd.service << EOF
[Service]
Type=notify
ExecStart=$bin/containerd
Delegate=yes
KillMode=process
[Install]
WantedBy=multi-user.target
EOF
fi
containerd config default | sed -E -e 's/(SystemdCgroup|restrict_oom_score_adj) = false/\1 = true/' -e "s|(sandbox(_image)?) = .*|\1 = \"$pause\"|" > /etc/containerd/config.toml
sysctl -qw net.ipv4.ip_forward=1
systemctl daemon-reload
systemctl enable -q containerd kubelet
systemctl restart containerd
grep ' image ' list | while read -r file _; do ctr -n k8s.io images import "$file" > /dev/null; done
rm -rf /root/bundle
