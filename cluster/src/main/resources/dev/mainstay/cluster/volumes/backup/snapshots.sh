# Prints the snapshots of the claim $1. Changes nothing.
# Needs: volumes/backup/agent
# restic exits with 10 if the repository does not exist.
agent restic "$1" snapshots --json --no-lock || { [ $? = 10 ] && echo '[]'; }
