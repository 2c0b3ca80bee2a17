# Keeps a master with a new address from being fenced or replaced. The other etcd members reject it, so it cannot renew its Lease.
# Like a vote, its report names the last renewal, and ends with the next one.
# Needs: clients failover/fencing failover/proxy-view node-names
next_report=0
report_new_address() {
  local name known master domain
  [[ (-e $fence_directory/script || -d /var/lib/mainstay/autopilot) && $SECONDS -ge $next_report ]] || return 0
  name=$(own_name) next_report=$((SECONDS + 4))
  known=$(ip -o address show to "$(cluster_nodes | awk -v name="$name" '$2 == name {print $1}')") && [ -z "$known" ] || return 0
  domain=$(cluster_domain)
  for master in $(checked_servers apiservers | cut -d' ' -f1); do
    [ "$master" != "${name%%.*}" ] || continue
    kubectl_here --server "https://$master.$domain:6443" --request-timeout 3s -n kube-node-lease patch lease "$name" --type json \
      -p '[{"op":"copy","from":"/spec/renewTime","path":"/metadata/annotations/'$prefix'~1moved"}]' > /dev/null 2>&1 || continue
    next_report=$((SECONDS + 30))
    return
  done
}
