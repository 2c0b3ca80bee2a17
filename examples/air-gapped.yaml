# A site without internet access. Hosts get all binaries and images from the machine that runs Mainstay.
# If that machine is offline too, carry the artifacts to it first: see docs/tasks/air-gap.md.
name: plant
kubernetes: 1.36.8

ssh: {user: admin}

masters:
  m1: 192.0.2.11
  m2: 192.0.2.12
  m3: 192.0.2.13

workers:
  w1: 192.0.2.21
  w2: 192.0.2.22

# Send the artifacts to one host, which forwards them to the others. This helps if your link to the site is slow.
delivery: relay

network:
  policies: true

dns:
  forward:
    # The site's nameserver answers for all names outside the cluster.
    .: [192.0.2.53]

containerd:
  # Pull the images of your workloads from the site's registry, whichever registry they name.
  registryMirrors:
    _default: [https://registry.plant.example]

# The built-in add-ons need no registry.
addons:
  metrics-server: {}
  local-storage: {}
  load-balancer: {addresses: [192.0.2.100-192.0.2.120]}
  ingress: {}
  # Your application, from a chart archive and an image archive next to this file:
  # app: {chart: app-1.4.0.tgz, namespace: app, images: [app-1.4.0.tar]}
