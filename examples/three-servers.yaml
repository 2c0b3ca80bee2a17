# Three servers on one LAN. Each runs the control plane and your workloads.
# The API and the ingress stay available when any one of them fails.
name: office
kubernetes: 1.36.8

ssh: {user: admin}

# `taints: []` makes a master schedulable.
masters:
  m1: {address: 192.0.2.11, taints: []}
  m2: {address: 192.0.2.12, taints: []}
  m3: {address: 192.0.2.13, taints: []}

network:
  policies: true
  # Routes pod traffic without a tunnel. All nodes, including future ones, must be on one layer 2 network.
  # Omit this key if you are not sure, because you cannot change it later.
  backend: host-gw

dns:
  # Pods resolve the company's internal names through these servers.
  forward:
    corp.example: [192.0.2.53, 192.0.2.54]

# Keep your workloads from starving etcd and the API server.
kubelet:
  systemReserved: {cpu: 500m, memory: 1Gi}

addons:
  metrics-server: {}
  # Each volume is stored on one node, and is unavailable while that node is down.
  local-storage: {}
  # Unused addresses of the LAN. Exclude them from your DHCP range.
  load-balancer: {addresses: [192.0.2.100-192.0.2.120]}
  ingress: {}
