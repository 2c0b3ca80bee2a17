# Servers at a cloud provider. Cluster traffic uses the private network, and SSH uses the public addresses.
# In the provider's firewall, allow all traffic inside the private network, and SSH from your own address.
name: prod
kubernetes: 1.36.8

ssh: {user: root, key: ~/.ssh/id_ed25519}

# `address` is the private address. The zone label lets you spread pods across data centers.
masters:
  m1: {address: 10.0.0.11, ssh: {address: 203.0.113.11}, labels: {topology.kubernetes.io/zone: a}}
  m2: {address: 10.0.0.12, ssh: {address: 203.0.113.12}, labels: {topology.kubernetes.io/zone: b}}
  m3: {address: 10.0.0.13, ssh: {address: 203.0.113.13}, labels: {topology.kubernetes.io/zone: c}}

# These servers have no public address, so Mainstay reaches them through m1.
workers:
  w1: {address: 10.0.0.21, ssh: {jump: {address: 203.0.113.11}}, labels: {topology.kubernetes.io/zone: a}}
  w2: {address: 10.0.0.22, ssh: {jump: {address: 203.0.113.11}}, labels: {topology.kubernetes.io/zone: b}}

network:
  policies: true
  # Private networks often carry less than 1500 bytes. Use the value from your provider's documentation.
  mtu: 1450

certificates:
  # The name of the provider's load balancer, if you put one in front of port 6443 for kubectl. Nodes do not use it.
  certSANs: [k8s.example.com]

etcd:
  backup: {every: 6h, keep: 28}

# The load-balancer add-on is left out. It announces addresses with ARP, which most cloud networks ignore.
addons:
  metrics-server: {}
  local-storage: {}
  # A Helm chart. The machine that runs Mainstay downloads it.
  cert-manager:
    chart: cert-manager
    repo: https://charts.jetstack.io
    version: v1.19.1
    namespace: cert-manager
    values: {crds: {enabled: true}}
