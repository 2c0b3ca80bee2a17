# A highly available Kubernetes cluster for Mainstay. Run `mainstay check` to list all problems in this file.
apiVersion: mainstay.dev/v1
kind: Cluster

# One DNS label. Nodes are named m1.demo.internal and so on; "domain:" sets another domain.
name: demo
# Any patch release of a supported minor version.
kubernetes: 1.36.8

# How to log in. What is not set here comes from ~/.ssh/config; the default user is root. Any other user needs sudo.
# ssh: {user: admin, key: ~/.ssh/id_ed25519, port: 22, jump: {address: 192.0.2.1, user: root}}

# Control plane nodes: one, three or five. Each line is NAME: ADDRESS; NAME becomes m1.demo.internal.
# ADDRESS is an IP address, a DNS name or an alias from ~/.ssh/config.
masters:
  m1: 192.0.2.11
  m2: 192.0.2.12
  m3: 192.0.2.13
  # m3: {address: 192.0.2.13, ssh: {port: 2222}, hostKey: ssh-ed25519 AAAA..., labels: {zone: a}}

workers:
  w1: 192.0.2.21
  w2: 192.0.2.22

network:
  # Enforce NetworkPolicies.
  policies: true
  # etcd, the kubelets and the pod network accept only the cluster itself and these sources.
  # firewall: {allow: [203.0.113.7/32]}
  # The pod and Service networks must not overlap each other or the network of the hosts.
  # pods: 10.244.0.0/16
  # services: 10.96.0.0/12
  # flannel, cilium, or none if an add-on installs your own network plugin. You cannot change it later.
  # plugin: flannel

# Nameservers for your own DNS zones.
# dns: {forward: {corp.example: [192.0.2.53]}}

# Add-ons are installed in this order. These four are built in. Others are Helm charts or manifests.
# addons:
#   metrics-server: {}
#   local-storage: {}
#   load-balancer: {addresses: [192.0.2.100-192.0.2.120]}
#   ingress: {}

# Settings of Kubernetes components. A change is rolled out to one node at a time.
# A file that an API server flag refers to is read from the directory of this file.
# kubelet: {maxPods: 200}
# apiServer: {audit-policy-file: audit.yaml}
# controllerManager: {bind-address: 0.0.0.0}
# containerd: {registryMirrors: {docker.io: [https://mirror.example.com]}}

# How long newly issued certificates are valid, and the CAs of a new cluster. These are kubeadm's defaults.
# certificates: {validity: 8760h, caValidity: 87600h}
