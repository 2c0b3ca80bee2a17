resources: {requests: {cpu: 50m, memory: 100Mi}}
extraArgs: []
