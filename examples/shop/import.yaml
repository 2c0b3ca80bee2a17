# Imports the orders from the claim `dump`. Orders that the database already has are skipped.
apiVersion: batch/v1
kind: Job
metadata:
  name: import
  namespace: shop
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers:
        - name: psql
          image: ghcr.io/cloudnative-pg/postgresql:17-standard-trixie
          command: [sh, -c, 'psql -q -v ON_ERROR_STOP=1 --single-transaction -f /backup/dump "$DATABASE_URL"']
          env:
            - {name: DATABASE_URL, valueFrom: {secretKeyRef: {name: db-app, key: uri}}}
          securityContext: {runAsUser: 0}
          volumeMounts: [{name: dump, mountPath: /backup, readOnly: true}]
      volumes: [{name: dump, persistentVolumeClaim: {claimName: dump}}]
