# Prints a line with the identity of this cluster, and then the snapshots of the claim $1. Changes nothing.
# Needs: volumes/backup/agent
identity=
[ ! -e /etc/mainstay/backup-identity ] || identity=$(< /etc/mainstay/backup-identity)
echo "$identity"
status=0
backup_agent restic "$1" snapshots --json --no-lock || status=$?
# restic exits with 10 if the repository does not exist.
[ $status = 10 ] || exit $status
echo '[]'
