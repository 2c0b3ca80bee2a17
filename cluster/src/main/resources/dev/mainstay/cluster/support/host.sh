# Describes this host for a support bundle. It reads only files that are listed here, and never the output of the user's scripts.
# Needs: support/sections checks/hosts/backends
set +e
show_command date -u
show_command uname -a
show_command cat /etc/os-release /proc/uptime /proc/loadavg /proc/meminfo
show_command df -hl -x overlay -x tmpfs
show_command df -il -x overlay -x tmpfs
show_command ps -eo pid,stat,etimes,pcpu,rss,comm --sort rss
show_command ip -brief address
show_command ip route
show_command ip -6 route
show_command ss -ltnp
show_command systemctl --no-pager --failed
show_command systemctl --no-pager --all list-units 'mainstay-*' kubelet.service containerd.service
show_command crictl ps -a
show_command ls -lR /etc/kubernetes
echo
print_backends
for file in /etc/hosts /etc/resolv.conf /etc/mainstay/{node.json,haproxy.cfg}; do show_command cat "$file"; done
# The rest of a manifest can have secret variables.
for file in /etc/kubernetes/manifests/{etcd,kube-{apiserver,controller-manager,scheduler}}.yaml; do
  [ ! -e "$file" ] || show_command grep -E '^ *(- --|image:|limits:|requests:|cpu:|memory:)' "$file"
done
