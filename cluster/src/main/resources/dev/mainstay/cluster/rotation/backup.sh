# Takes a backup and uploads it, if this master has the settings of a bucket. A storage outage must not keep the rotation from finishing, so
# a failure is left to the status command to report.
[ ! -e /etc/mainstay/etcd-bucket.conf ] || bash /etc/mainstay/etcd-backup.sh || true
