# The interfaces on which addresses are announced. Empty means all except those of the pod network.
interfaces: []
resources: {requests: {cpu: 10m, memory: 48Mi}}
