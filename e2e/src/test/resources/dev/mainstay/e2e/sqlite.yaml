# Makes up to 3,000 transfers a second between accounts, whose balances always add up to 0.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: sqlite}
spec:
  serviceName: sqlite
  selector: {matchLabels: {app: sqlite}}
  template:
    metadata: {labels: {app: sqlite}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: sqlite
        image: example.test/sqlite:3
        command:
        - sh
        - -ec
        - |
          sqlite3 /data/bank.db 'pragma journal_mode = wal; create table if not exists accounts (id integer primary key, balance, note);
            insert or ignore into accounts select value, 0, hex(randomblob(150)) from generate_series(0, 99999)'
          touch /ready
          account='where id = (select abs(random()) % 100000)'
          transfer="begin; update accounts set balance = balance - 7 $account; update accounts set balance = balance + 7 $account; commit;"
          { echo 'pragma synchronous = normal;'; while :; do yes "$transfer" | head -n 300; sleep 0.1; done; } | sqlite3 -bail /data/bank.db
        readinessProbe:
          exec: {command: [test, -e, /ready]}
        volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      storageClassName: local-path
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 1Gi}}
