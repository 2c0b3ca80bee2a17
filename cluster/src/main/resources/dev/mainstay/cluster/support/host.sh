# Describes this host for a support bundle. It reads only files that are listed here, and never the output of the user's scripts.
# Needs: support/sections status/backends
set +e
section date -u
section uname -a
section cat /etc/os-release /proc/uptime /proc/loadavg /proc/meminfo
section df -hl -x overlay -x tmpfs
section df -il -x overlay -x tmpfs
section ps -eo pid,stat,etimes,pcpu,rss,comm --sort rss
section ip -brief address
section ip route
section ip -6 route
section ss -ltnp
section systemctl --no-pager --failed
section systemctl --no-pager --all list-units 'mainstay-*' kubelet.service containerd.service
section crictl ps -a
section ls -lR /etc/kubernetes
echo
print_backends
for file in /etc/hosts /etc/resolv.conf /etc/mainstay/{node.json,haproxy.cfg}; do section cat "$file"; done
# The rest of a manifest can have secret variables.
for file in /etc/kubernetes/manifests/{etcd,kube-{apiserver,controller-manager,scheduler}}.yaml; do
  [ ! -e "$file" ] || section grep -E '^ *(- --|image:|limits:|requests:|cpu:|memory:)' "$file"
done
