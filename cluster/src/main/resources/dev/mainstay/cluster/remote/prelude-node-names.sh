# The names and addresses of the cluster's nodes, from this host's copy of /etc/hosts.
# Needs: node
# Prints "ADDRESS FULL-NAME" for each node.
cluster_nodes() { awk '/^# END mainstay / {exit} inside && NF == 3 {print $1, $2} /^# BEGIN mainstay / {inside = 1}' /var/lib/mainstay/hosts; }
# Prints the full name of this node.
own_name() { cluster_nodes | awk -v prefix="$(identity node)." 'index($2, prefix) == 1 {print $2; exit}'; }
