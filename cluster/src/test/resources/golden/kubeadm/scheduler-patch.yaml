metadata:
  annotations:
    mainstay.dev/flags: "bind-address,v"
spec:
  containers:
  - name: kube-scheduler
    livenessProbe: {httpGet: {host: 127.0.0.1}}
    startupProbe: {httpGet: {host: 127.0.0.1}}
    readinessProbe: {httpGet: {host: 127.0.0.1}}
