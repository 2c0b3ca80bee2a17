# Prints the snapshots of the claim $1. Changes nothing.
# Needs: volumes/backup/agent
status=0
backup_agent restic "$1" snapshots --json --no-lock || status=$?
# restic exits with 10 if the repository does not exist.
[ $status = 10 ] || exit $status
echo '[]'
