# Two web servers behind a Service, without a PodDisruptionBudget, and two clients. Their counts stay on the hosts.
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: web
        image: IMAGE
        resources: {requests: {cpu: 100m}}
        command: [/bench/web, serve]
        readinessProbe: {httpGet: {path: /, port: 8080}, periodSeconds: 1}
        lifecycle: {preStop: {sleep: {seconds: 5}}}
        volumeMounts: [{name: bench, mountPath: /bench}]
      volumes: [{name: bench, hostPath: {path: /var/tmp/bench}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: ask}
spec:
  replicas: 2
  selector: {matchLabels: {app: ask}}
  template:
    metadata: {labels: {app: ask}}
    spec:
      containers:
      - name: ask
        image: IMAGE
        resources: {requests: {cpu: 100m}}
        command: [/bin/busybox, sh, -c, "exec /bench/web ask http://$WEB_SERVICE_HOST/ > /bench/ask-$HOSTNAME"]
        volumeMounts: [{name: bench, mountPath: /bench}]
      volumes: [{name: bench, hostPath: {path: /var/tmp/bench}}]
