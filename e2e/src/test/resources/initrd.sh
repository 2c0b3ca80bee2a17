#!/usr/bin/env bash
# Writes FOLDER/initrd for an emulated machine, whose kernel has the drivers of its disk and of its CD drive as modules.
# Usage: initrd.sh ROOT KERNEL_VERSION FOLDER
set -euo pipefail
root=$1 kernel=$2 folder=$3
initial=$folder/initial
mkdir -p "$initial"/{bin,dev,lib,new}
cp "$root/bin/busybox" "$initial/bin/"
for module in virtio_pci virtio_blk virtio_scsi sr_mod ext4; do modprobe -d "$root" -S "$kernel" --show-depends $module; done |
  awk '$1 == "insmod" && !seen[$2]++ {print $2}' | while read -r module; do
  cp "$module" "$initial/lib/"
  echo "/bin/busybox insmod /lib/${module##*/}"
done > "$initial/modules"
cat > "$initial/init" << 'EOF'
#!/bin/busybox sh
/bin/busybox mount -t devtmpfs dev /dev
. /modules
until [ -b /dev/vda ]; do /bin/busybox usleep 50000; done
/bin/busybox mount -t ext4 /dev/vda /new
/bin/busybox mount --move /dev /new/dev
exec /bin/busybox switch_root /new /sbin/init
EOF
chmod 755 "$initial/init"
(cd "$initial" && find . | cpio -o -H newc --quiet) > "$folder/initrd"
