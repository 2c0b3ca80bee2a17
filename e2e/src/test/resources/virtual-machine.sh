#!/usr/bin/env bash
# A Debian host on the bridge of a playground, with a kernel of its own and so with cgroup v2 whatever this machine has. Runs until it is
# ended; what it says lies in FOLDER/console.
# Usage: virtual-machine.sh FOLDER KEY.pub ADDRESS BRIDGE KIND. In software emulation, which is too slow for a master: arm64, or selinux
# (x86_64, enforcing). On User Mode Linux, with AppArmor: unstable.
# The emulated kind nocloud is a cloud image without an address, a host key or a login. It creates FOLDER/built, and boots when FOLDER/mac
# has its hardware address, with FOLDER/seed.iso in its CD drive. QEMU's monitor listens at FOLDER/monitor.
set -euo pipefail
folder=$1 key=$2 address=$3 bridge=$4 kind=$5
root=$folder/root cable=vm-${address##*.} suite=bookworm emulator=''
mkdir -p "$folder"
case $kind in
  # With page table isolation, which KASLR also turns on, the emulator flushes its TLB at every system call.
  arm64) machine=(qemu-system-aarch64 -M virt -cpu cortex-a72 -append "root=/dev/vda rw console=ttyAMA0 mitigations=off nokaslr norandmaps init_on_alloc=0") emulator=qemu-system-arm ;;
  selinux) machine=(qemu-system-x86_64 -M q35 -cpu max -append "root=/dev/vda rw console=ttyS0 security=selinux selinux=1 enforcing=1") emulator=qemu-system-x86 ;;
  nocloud)
    machine=(qemu-system-x86_64 -M pc -cpu Westmere -append "root=/dev/vda rw console=ttyS0 mitigations=off nokaslr norandmaps init_on_alloc=0" -device virtio-scsi-pci
      -drive "if=none,id=seed,file=$folder/seed.iso,format=raw,media=cdrom" -device "scsi-cd,drive=seed"
      -monitor "unix:$folder/monitor,server,nowait") emulator=qemu-system-x86 ;;
  unstable) machine=("${XDG_CACHE_HOME:-$HOME/.cache}/mainstay/user-mode-linux/linux") suite=$kind ;;
  *) exit 2 ;;
esac
[ -n "$emulator" ] || "$(dirname "$0")/user-mode-kernel.sh" "${machine[0]}"
for program in mmdebstrap:mmdebstrap "${machine[0]}:$emulator" depmod:kmod cpio:cpio; do
  which "${program%:*}" > /dev/null || apt-get install -y -qq --no-install-recommends "${program#*:}" > /dev/null
done
# mmdebstrap does not look at this machine's own settings
mapfile -t settings < <(apt-config dump | grep -E '^Acquire::(https?::|Check-Valid-Until|Check-Date)' | sed 's/^/--aptopt=/')
packages() { mmdebstrap --mode=root --components=main --format=directory "${settings[@]}" "$@" "$suite" "$root"; }
if [ "$kind" = arm64 ]; then
  # Packages are unpacked and not set up: nothing has to be emulated for that.
  packages --variant=extract --architectures=arm64 --skip=check/qemu \
    --include=base-files,base-passwd,bash,busybox-static,coreutils,dash,dbus,debianutils,diffutils,findutils,grep,gzip,hostname,iproute2,kmod,libc-bin \
    --include=linux-image-cloud-arm64,login,mawk,mount,ncurses-base,openssh-server,openssl,passwd,procps,sed,systemd,systemd-sysv,tar,udev,util-linux
  for part in bin sbin lib; do
    cp -a "$root/$part/." "$root/usr/$part/"
    rm -rf "${root:?}/$part"
    ln -s "usr/$part" "$root/$part"
  done
  ln -s mawk "$root/usr/bin/awk"
  cp "$root/usr/share/base-passwd/passwd.master" "$root/etc/passwd"
  cp "$root/usr/share/base-passwd/group.master" "$root/etc/group"
  echo 'sshd:x:101:65534::/run/sshd:/usr/sbin/nologin' >> "$root/etc/passwd"
  (umask 077 && sed 's/^\([^:]*\):.*/\1:*:19000:0:99999:7:::/' "$root/etc/passwd" > "$root/etc/shadow")
  printf 'UsePAM no\nSubsystem sftp internal-sftp\n' > "$root/etc/ssh/sshd_config"
  ssh-keygen -q -A -f "$root"
else
  more=apparmor
  [ "$kind" != selinux ] || more=busybox-static,linux-image-cloud-amd64,policycoreutils,selinux-policy-default,selinux-utils
  [ "$kind" != nocloud ] || more=busybox-static,linux-image-cloud-amd64,cloud-init,netplan.io,sudo
  packages --variant=minbase --include=dbus,iproute2,kmod,libpam-systemd,openssh-server,openssl,procps,systemd,systemd-sysv,udev,$more
fi
if [ "$kind" = nocloud ]; then
  # cloud-init must not search for a metadata service.
  printf 'datasource_list: [NoCloud]\nlocale: false\n' > "$root/etc/cloud/cloud.cfg.d/99-test.cfg"
  rm "$root"/etc/ssh/ssh_host_*
else
  install -D -m 600 "$key" "$root/root/.ssh/authorized_keys"
  install -D -m 644 /dev/stdin "$root/etc/systemd/network/10-wire.network" << EOF
[Match]
Type=ether
[Network]
Address=$address/24
Gateway=${address%.*}.1
EOF
fi
mkdir -p "$root/etc/systemd/system/multi-user.target.wants"
ln -sf /usr/lib/systemd/system/{ssh,systemd-networkd}.service "$root/etc/systemd/system/multi-user.target.wants/"
# As on Ubuntu, systemd listens in place of sshd.
[ "$kind" != nocloud ] || { systemctl -q --root "$root" disable ssh.service; systemctl -q --root "$root" enable ssh.socket; }
ln -sf /usr/lib/systemd/system/multi-user.target "$root/etc/systemd/system/default.target"
echo "$cable" > "$root/etc/hostname"
printf '127.0.0.1 localhost\n127.0.1.1 %s\n' "$cable" > "$root/etc/hosts"
echo '/dev/root / ext4 defaults 0 0' > "$root/etc/fstab"
rm -f "$root/etc/resolv.conf"
: > "$root/etc/resolv.conf"
: > "$root/etc/machine-id"
if [ -n "$emulator" ]; then
  kernel=$(ls "$root/lib/modules")
  depmod -b "$root" "$kernel"
  "$(dirname "$0")/initrd.sh" "$root" "$kernel" "$folder"
  cp "$root"/boot/vmlinuz-* "$folder/vmlinuz"
  machine+=(-accel "tcg,thread=multi" -smp 2 -m 4096 -kernel "$folder/vmlinuz" -initrd "$folder/initrd"
    -drive "file=$folder/disk,format=raw,if=virtio,cache=unsafe"
    -netdev "tap,id=wire,ifname=$cable,script=no,downscript=no" -device "virtio-net-pci,netdev=wire,romfile="
    -display none -serial stdio)
  [ "$kind" = nocloud ] || machine+=(-monitor none)
else
  # kubelet does not start without the speed of the processors, which this kernel does not tell
  printf 'processor\t: %s\ncpu MHz\t\t: 2000.000\n\n' 0 1 > "$root/etc/cpuinfo"
  printf '[Service]\nExecStartPre=/usr/bin/mount --bind /etc/cpuinfo /proc/cpuinfo\n' |
    install -D -m 644 /dev/stdin "$root/etc/systemd/system/ssh.service.d/cpuinfo.conf"
  machine+=(mem=3G ncpus=2 seccomp=on "ubd0=$folder/disk" root=/dev/ubda rw "vec0:transport=raw,ifname=$cable-in,gro=1" "uml_dir=$folder"
    con=null "con0=null,fd:1" security=apparmor)
fi
if [ "$kind" = selinux ]; then
  printf 'SELINUX=enforcing\nSELINUXTYPE=default\n' > "$root/etc/selinux/config"
  # it sets labels by way of /proc
  mount -t proc proc "$root/proc"
  chroot "$root" setfiles -F /etc/selinux/default/contexts/files/file_contexts / > "$folder/labels" 2>&1 || true
  umount "$root/proc"
fi
truncate -s 12G "$folder/disk"
mke2fs -q -t ext4 -d "$root" "$folder/disk"
rm -rf --one-file-system "$root"
if [ "$kind" = nocloud ]; then
  touch "$folder/built"
  until [ -s "$folder/mac" ]; do sleep 0.1; done
  machine+=(-global "virtio-net-pci.mac=$(< "$folder/mac")")
fi
trap 'kill "$runs" 2> /dev/null || true; wait; ip link delete "$cable"' EXIT
trap 'exit 1' TERM INT
if [ -n "$emulator" ]; then
  ip tuntap add dev "$cable" mode tap
else
  # with a tap device and several processors its driver crashes
  ip link add "$cable" type veth peer name "$cable-in"
  ip link set "$cable-in" addrgenmode none
  ip link set "$cable-in" arp off promisc on up
fi
ip link set "$cable" master "$bridge" up
# User Mode Linux ends its whole process group
setsid "${machine[@]}" < /dev/null > "$folder/console" 2>&1 &
runs=$!
# each system call there is a switch between processes here, which must not wait behind the playground's
[ -n "$emulator" ] || [ ! -e /proc/self/autogroup ] || {
  until [ -s "$folder/console" ] || ! kill -0 $runs; do sleep 0.1; done
  echo -15 > /proc/$runs/autogroup
}
wait "$runs"
