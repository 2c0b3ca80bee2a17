# Backs up the claims $@, and prints their states.
# Needs: volumes/backup/agent
backup_agent now "$@"
