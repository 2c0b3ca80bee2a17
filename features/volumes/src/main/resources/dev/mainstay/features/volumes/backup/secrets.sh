# Prints the digests of the bucket's URL, and of that URL followed by the password of the backups. Changes nothing.
# shellcheck disable=SC1091  # it exists only on nodes
. /etc/mainstay/volume-backup.env
printf %s "${BUCKET_URL:?}" | sha256sum | cut -d' ' -f1
printf %s "$BUCKET_URL${RESTIC_PASSWORD:?}" | sha256sum | cut -d' ' -f1
