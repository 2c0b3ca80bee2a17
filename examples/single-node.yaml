# One server that runs the control plane and your workloads. The cluster is down whenever this server is.
# To make it highly available later, add two more masters and run `mainstay apply`.
name: lab
kubernetes: 1.36.8

# Any user other than root needs sudo.
ssh: {user: admin}

masters:
  m1:
    address: 192.0.2.11
    # An empty list removes the control-plane taint, so that your pods can run here.
    taints: []

network:
  policies: true

# A second CoreDNS pod on the same node adds little.
dns:
  replicas: 1

addons:
  # For `kubectl top` and the HorizontalPodAutoscaler.
  metrics-server: {}
  # The default StorageClass. Volumes are directories on this server.
  local-storage: {}
  # One unused address in the server's network is enough for the ingress.
  load-balancer: {addresses: [192.0.2.100]}
  ingress: {}
