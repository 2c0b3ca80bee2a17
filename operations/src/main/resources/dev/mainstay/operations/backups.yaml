# Each master keeps verified etcd snapshots in /var/lib/mainstay/etcd-backups. "every: never" turns them off.
etcd:
  backup:
    # Only backup.key decrypts the backups. Keep a copy of that file outside the cluster and its buckets.
    recipient: "@RECIPIENT@"
    # every: 24h
    # keep: 3
    # To rebuild the cluster after the loss of all servers, the backups must be in a bucket.
    # s3: {url: "https://s3.example.com/demo-etcd", accessKey: {env: ETCD_S3_KEY}, secretKey: {env: ETCD_S3_SECRET}}

# The volumes of the add-on local-storage need their own bucket. Keep the password together with backup.key.
# volumes:
#   backup:
#     password: {env: VOLUMES_PASSWORD}
#     s3: {url: "https://s3.example.com/demo-volumes", accessKey: {env: VOLUMES_S3_KEY}, secretKey: {env: VOLUMES_S3_SECRET}}
