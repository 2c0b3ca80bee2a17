# Distinguishes Mainstay's files from those that the host had before.
# registry_mirrors lists the containerd mirror files that Mainstay wrote, including those for registries that are no longer in the cluster
# file.
mark='# Written by Mainstay; changes are undone by the next apply.'
registry_mirrors() { grep -lsxF "$mark" /etc/containerd/certs.d/*/hosts.toml || true; }
# The directory with the original content of files that Mainstay replaced. Each file is stored under its full path.
kept=/etc/mainstay/kept
# The file that lists what the CNI directories contained before Mainstay, one path per line. It does not exist if they were empty.
cni_before=/etc/mainstay/cni-before
# This file exists from the start of an adoption until the node belongs to Mainstay, and again after the node is released.
unmanaged=/etc/mainstay/unmanaged
