apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata:
  name: db
spec:
  instances: 3
  imageName: ghcr.io/cloudnative-pg/postgresql:17-standard-trixie
  affinity: {podAntiAffinityType: required}
  storage: {size: 1Gi}
  # An order is acknowledged only after a second instance has it.
  postgresql:
    synchronous: {method: any, number: 1}
  # By default, a shutdown waits three minutes for the shop to disconnect.
  smartShutdownTimeout: 1
  # The operator copies these annotations to the claims.
  inheritedMetadata:
    annotations:
      mainstay.dev/on-node-loss: discard
      mainstay.dev/backup-command: pg_dump --data-only --inserts --on-conflict-do-nothing app
  bootstrap:
    initdb:
      postInitApplicationSQL:
        - CREATE TABLE orders (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), item text NOT NULL, placed timestamptz NOT NULL DEFAULT now())
        - ALTER TABLE orders OWNER TO app
