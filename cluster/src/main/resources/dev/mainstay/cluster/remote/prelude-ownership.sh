# Tells Mainstay's files from those that the host had before.
# The files by which containerd asks mirrors that Mainstay wrote, also for registries that the cluster's file no longer names.
mark='# Written by Mainstay; changes are undone by the next apply.'
registry_mirrors() { grep -lsxF "$mark" /etc/containerd/certs.d/*/hosts.toml || true; }
# What others had written into files that are ours now, each below here by its path.
kept=/etc/mainstay/kept
# What others had in the folders of CNI before Mainstay, a path a line; it is not there where they had nothing.
cni_before=/etc/mainstay/cni-before
