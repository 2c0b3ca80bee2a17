# Prints this cluster's verified backups of etcd that lie on this master: path, tab, description. Before them the cluster's id.
# Needs: node
identity clusterId
for description in /var/lib/mainstay/etcd-backups/*.db.json; do
  backup=${description%.json}
  if [ -f "$backup" ]; then printf '%s\t%s\n' "$backup" "$(tr -d '\n' < "$description")"; fi
done
