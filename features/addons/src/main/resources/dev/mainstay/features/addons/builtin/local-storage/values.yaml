path: /opt/local-path-provisioner
defaultClass: true
reclaimPolicy: Delete
resources: {requests: {cpu: 10m, memory: 32Mi}}
