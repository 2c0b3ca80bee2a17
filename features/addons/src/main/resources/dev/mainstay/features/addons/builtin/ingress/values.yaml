defaultClass: true
service: {type: LoadBalancer, annotations: {}}
resources: {requests: {cpu: 50m, memory: 64Mi}}
extraArgs: []
