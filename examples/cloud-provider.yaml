# Servers that Terraform creates, with the provider's cloud controller manager.
# Write the node file with: terraform output -json > cloud-provider.nodes.json
name: prod
kubernetes: 1.36.8

ssh: {user: root, key: ~/.ssh/id_ed25519}

masters: {from: cloud-provider.nodes.json}
workers: {from: cloud-provider.nodes.json}

# Nodes accept pods once the controller has initialized them.
cloudProvider: external

addons:
  # Replace this with your provider's chart.
  cloud-controller:
    chart: cloud-controller-manager
    repo: https://charts.example.com
    version: 1.2.3
    namespace: kube-system
    secretValues: {apiToken: {env: CLOUD_TOKEN}}
  metrics-server: {}
