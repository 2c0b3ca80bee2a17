#!/usr/bin/env bash
# The baseline: the upgrade procedure from kubeadm's documentation, one node at a time. Like Mainstay, it drains the workers
# but not the masters. The binaries are already in /run/bench/new on each host, and the images are imported.
# Usage: by-hand.sh VERSION PLAYGROUND MASTER... -- WORKER...
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
version=$1 name=$2
shift 2
on() { "$root/mainstay" playground exec --name "$name" "$1" -- bash -c "$2"; }
how="apply -y $version" role=master first=$1
kubectl="kubectl --kubeconfig /etc/kubernetes/admin.conf"
for host in "$@"; do
  if [ "$host" = -- ]; then
    role=worker
    continue
  fi
  # the hosts of the playground have cgroup v1
  on "$host" "install /run/bench/new/kubeadm /usr/local/bin/kubeadm && kubeadm upgrade $how \
    $([ $role = worker ] || echo --patches /etc/mainstay/patches --certificate-renewal=false) --ignore-preflight-errors SystemVerification" >&2
  how=node
  [ $role = master ] || on "$first" "$kubectl drain $host.$name.internal --ignore-daemonsets --delete-emptydir-data" >&2
  on "$host" "systemctl stop kubelet; install /run/bench/new/kubelet /run/bench/new/kubectl /usr/local/bin/; systemctl start kubelet" >&2
  # an apiserver that has just begun refuses the administrator for a moment
  on "$first" "until $kubectl get node $host.$name.internal | grep -q ' Ready.*$version' && $kubectl uncordon $host.$name.internal; do sleep 0.5; done" >&2
done
