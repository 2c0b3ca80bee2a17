apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata:
  name: db
spec:
  instances: 3
  imageName: ghcr.io/cloudnative-pg/postgresql:17-standard-trixie
  affinity: {podAntiAffinityType: required}
  storage: {size: 1Gi}
  # Without requests, a pod gets almost no CPU time on a busy node, and is the first to be evicted.
  resources: {requests: {cpu: 500m, memory: 256Mi}}
  # An order is acknowledged only after a second instance has it.
  postgresql:
    synchronous: {method: any, number: 1}
    # After a failover, commits wait until a standby has connected to the new primary.
    parameters: {wal_retrieve_retry_interval: 1s}
  # A standby is promoted after this lease has expired. A primary that cannot renew it for 5 s stops.
  primaryLease: {leaseDurationSeconds: 8, renewDeadlineSeconds: 5, retryPeriodSeconds: 1}
  # By default, a shutdown waits three minutes for the shop to disconnect.
  smartShutdownTimeout: 1
  # The operator copies these annotations to the claims.
  inheritedMetadata:
    annotations:
      mainstay.dev/on-node-loss: discard
  bootstrap:
    initdb:
      postInitApplicationSQL:
        - CREATE TABLE orders (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), item text NOT NULL, placed timestamptz NOT NULL DEFAULT now())
        - ALTER TABLE orders OWNER TO app
