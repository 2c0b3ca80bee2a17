# A cluster that passes the automated checks of the CIS Kubernetes Benchmark. docs/security.md lists what that covers.
name: secure
kubernetes: 1.36.8

# Hosts are reachable only through a bastion, and root cannot log in.
ssh:
  user: admin
  jump: {address: 198.51.100.1, user: admin}

masters:
  m1: 192.0.2.11
  m2: 192.0.2.12
  m3: 192.0.2.13

workers:
  w1: 192.0.2.21
  w2: 192.0.2.22

# Enables audit logging and restricts file permissions. Mainstay rejects settings that would fail a check.
profile: cis

# Encrypt Secrets in etcd.
secrets: {encrypt: true}

network:
  # Pods accept all traffic until a NetworkPolicy selects them. Add a default-deny policy to each of your namespaces.
  policies: true

certificates:
  # Nodes renew their own certificates, so a short validity needs no manual work.
  validity: 90d

etcd:
  backup:
    every: 6h
    keep: 28
    # Replace this with your own public key from `age-keygen`. Only its private key can decrypt the backups.
    recipient: age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p
    s3:
      url: https://s3.example.com/backups/secure
      # Read from the environment, so that this file contains no secret.
      accessKey: {env: S3_ACCESS_KEY}
      secretKey: {env: S3_SECRET_KEY}

addons:
  metrics-server: {}
