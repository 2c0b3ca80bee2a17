#!/bin/bash
# Makes a disposable Debian unstable host use the programs and settings of Ubuntu 26.04. UbuntuE2E lists the packages.
set -euxo pipefail
cloud-init status --wait || [ $? = 2 ]
grep -q manage_etc_hosts /etc/hosts
ln -sf /usr/lib/cargo/bin/coreutils/* /usr/lib/cargo/bin/sudo /usr/local/bin
hash -r
[[ $(date --version) = *uutils* && $(sudo --version 2>&1) = sudo-rs* ]]
# uutils takes this zone's abbreviation for an American one.
ln -sf /usr/share/zoneinfo/Asia/Shanghai /etc/localtime
[ "$(date +%z)" = +0800 ]
systemctl start systemd-resolved unattended-upgrades
ln -sf /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf
ufw allow ssh
ufw --force enable
