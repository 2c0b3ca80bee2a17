# Usage: sh -c THIS keep-artifacts DISK TO
# Moves the artifacts from the disk of a stopped host, and nothing that identifies its node. containerd must run to list its images.
set -eu
umask 022
cd "$1"
for path in containerd layer/usr/local/bin layer/usr/local/lib/mainstay layer/opt/cni layer/var/lib/mainstay/installed \
  layer/var/lib/mainstay/imported layer/etc/mainstay/containerd.toml layer/etc/systemd/system/containerd.service \
  layer/etc/systemd/system/*.wants/containerd.service; do
  mkdir -p "$(dirname "$2/$path")"
  mv "$path" "$2/$path"
done
sync -f "$2"
touch "$2/ready"
