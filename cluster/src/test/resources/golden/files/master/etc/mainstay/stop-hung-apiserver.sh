#!/bin/bash
# Runs before a master's kubelet starts. The kubelet first waits for its own API server, which accepts connections but never responds while
# its etcd is stopped. The kubelet would therefore start etcd only after two minutes. A refused connection causes no such wait.
# Written by Mainstay; changes are undone by the next apply.
export LC_ALL=C
# What this host is as a node, and its static pods. These never by name alone: pods may well have an etcd or an apiserver of
# their own.
# The text called $1 in /etc/mainstay/node.json; nothing where there is none.
identity() { sed -n "s/.*\"$1\":\"\([^\"]*\)\".*/\1/p" /etc/mainstay/node.json 2> /dev/null || true; }
# The ids of the running containers of static pod $1.
static_containers() { timeout 20 crictl ps -q --state running --label "io.kubernetes.container.name=$1" --label io.kubernetes.pod.namespace=kube-system; }
# The process of static pod $1; nothing where it does not run.
static_process() {
  local pid
  # the kernel keeps 15 letters of a name; a static pod's id has no dashes, and nobody can choose his own control group
  for pid in $(pgrep -x "${1:0:15}"); do
    if grep -qE 'pod[0-9a-f]{32}([^0-9a-f]|$)' "/proc/$pid/cgroup" 2> /dev/null; then
      echo "$pid"
      return 0
    fi
  done
}
[ -z "$(static_process etcd)" ] || exit 0
[[ $({ : > /dev/tcp/127.0.0.1/2379; } 2>&1) = *refused* ]] || exit 0
pid=$(static_process kube-apiserver)
# An API server that also uses other members may be healthy.
[ -n "$pid" ] && grep -qzxF -- --etcd-servers=https://127.0.0.1:2379 "/proc/$pid/cmdline" || exit 0
echo "Stopping kube-apiserver, which cannot respond until the kubelet has started etcd."
kill -KILL "$pid"
