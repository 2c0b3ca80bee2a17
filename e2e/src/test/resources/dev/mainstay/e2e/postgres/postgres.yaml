apiVersion: v1
kind: Service
metadata: {name: postgres}
spec:
  selector: {app: postgres}
  ports: [{port: 5432}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: postgres}
spec:
  serviceName: postgres
  replicas: 1
  selector: {matchLabels: {app: postgres}}
  template:
    metadata: {labels: {app: postgres}}
    spec:
      containers:
      - name: postgres
        image: example.test/postgresql:15
        env: [{name: PGDATA, value: /var/lib/postgresql/data}]
        command:
        - sh
        - -ec
        - |
          # An interrupted initdb must not leave a partial data directory.
          if [ ! -d "$PGDATA" ]; then
            rm -rf "$PGDATA.new"
            initdb --data-checksums --encoding UTF8 --auth trust "$PGDATA.new"
            echo 'host all all all trust' >> "$PGDATA.new/pg_hba.conf"
            mv "$PGDATA.new" "$PGDATA"
          fi
          exec postgres -c 'listen_addresses=*'
        readinessProbe:
          exec: {command: [pg_isready, --quiet]}
          periodSeconds: 2
          timeoutSeconds: 5
        volumeMounts: [{name: data, mountPath: /var/lib/postgresql}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      storageClassName: local-path
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 1Gi}}
