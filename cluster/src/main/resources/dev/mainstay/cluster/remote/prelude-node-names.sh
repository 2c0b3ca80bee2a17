# The names and addresses of the cluster's nodes, from this host's copy of /etc/hosts.
# Needs: node
# Prints "ADDRESS KUBERNETES-NAME" for each node.
cluster_nodes() {
  local column=2
  [ ! -e /etc/mainstay/short-names ] || column=3
  awk -v column=$column '/^# END mainstay / {exit} inside && NF == 3 {print $1, $column} /^# BEGIN mainstay / {inside = 1}' /var/lib/mainstay/hosts
}
# Prints the Kubernetes name of this node.
own_name() { cluster_nodes | awk -v prefix="$(identity node)." 'index($2 ".", prefix) == 1 {print $2; exit}'; }
cluster_domain() { awk 'inside && NF == 3 {sub(/^[^.]*[.]/, "", $2); print $2; exit} /^# BEGIN mainstay / {inside = 1}' /var/lib/mainstay/hosts; }
