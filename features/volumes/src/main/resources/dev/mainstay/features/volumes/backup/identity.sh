# Prints the identity that the backups of this cluster record. Changes nothing.
cat /etc/mainstay/backup-identity
