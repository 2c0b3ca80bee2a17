# Backs up the claims $@, and prints the states of all volumes on this node.
# Needs: volumes/backup/agent
backup_agent now "$@"
