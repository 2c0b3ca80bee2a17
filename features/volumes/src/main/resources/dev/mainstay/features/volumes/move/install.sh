# Installs rsync from standard input, as take_artifact reads it. $1: the SHA-256 of the archive. $2: its size.
# Needs: hosts/delivery/artifacts step-lock
one_at_a_time
mkdir -p "$store"
take_artifact "$1" rsync "$2"
install_archive "$1" "${tools%/*}/rsync" true
