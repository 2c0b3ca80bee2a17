# What .deb and .rpm have; ./package sets the variables.
name: mainstay
arch: ${ARCH}
version: ${VERSION}
section: admin
maintainer: The Mainstay developers <mainstay@localhost>
description: |
  Highly available Kubernetes with kubeadm over SSH
  Installs and upgrades clusters on servers you already own, without a load balancer. Comes with its own Java.
license: Apache-2.0
contents:
  - src: ${FILES}/installed/
    dst: /usr/lib/mainstay
    type: tree
    expand: true
    file_info: {owner: root, group: root}
  - src: ${FILES}/share/
    dst: /usr/share
    type: tree
    expand: true
    file_info: {owner: root, group: root}
  - src: /usr/lib/mainstay/bin/mainstay
    dst: /usr/bin/mainstay
    type: symlink
    file_info: {owner: root, group: root}
  - src: packaging/mainstay.service
    dst: /usr/lib/systemd/system/mainstay.service
    file_info: {owner: root, group: root, mode: 0644}
  - src: packaging/mainstay-autopilot@.service
    dst: /usr/lib/systemd/system/mainstay-autopilot@.service
    file_info: {owner: root, group: root, mode: 0644}
scripts:
  postinstall: packaging/postinstall.sh
  preremove: packaging/preremove.sh
overrides:
  deb:
    depends: [bash, "libc6 (>= ${GLIBC})", libstdc++6, zlib1g]
  rpm:
    # names that all distributions give them
    depends: [bash, "libc.so.6(GLIBC_${GLIBC})(64bit)", "libstdc++.so.6()(64bit)", "libz.so.1()(64bit)"]
recommends: [ca-certificates, openssh-client]
deb:
  compression: zstd
rpm:
  compression: zstd
  buildhost: localhost
