#!/bin/bash
# Runs before a master's kubelet starts. The kubelet first waits for its own API server, which accepts connections but never responds while
# its etcd is stopped. The kubelet would therefore start etcd only after two minutes. A refused connection causes no such wait.
# Written by Mainstay; changes are undone by the next apply.
export LC_ALL=C
# Needs: node
[ -z "$(static_process etcd)" ] || exit 0
[[ $({ : > /dev/tcp/127.0.0.1/2379; } 2>&1) = *refused* ]] || exit 0
pid=$(static_process kube-apiserver)
# An API server that also uses other members may be healthy.
[ -n "$pid" ] && grep -qzxF -- --etcd-servers=https://127.0.0.1:2379 "/proc/$pid/cmdline" || exit 0
echo "Stopping kube-apiserver, which cannot respond until the kubelet has started etcd."
kill -KILL "$pid"
