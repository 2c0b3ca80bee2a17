# A shop that survives the loss of any server. The tutorial is docs/tutorial.md.
name: shop
kubernetes: 1.36.8

provider:
  hetzner: {token: {env: HCLOUD_TOKEN}}
  machine: {type: cpx22, locations: [fsn1, nbg1, hel1], image: debian-12}
  maxMonthly: 200
masters: 3
workers: {w: {count: {min: 3, max: 6}}}
kubelet: {allowedUnsafeSysctls: [net.ipv4.tcp_retries2]} # for operator-on-masters.yaml

autopilot:
  runOn: masters # every administrator of the cluster can then read the secrets of this file
  replace: {after: 5m, perDay: 2}
  scale: {downAfter: 10m}
  alerts: {webhook: {env: ALERT_URL}, heartbeat: {env: HEARTBEAT_URL}}

etcd:
  backup:
    every: 4h
    keep: 126 # three weeks
    recipient: YOUR-PUBLIC-KEY # age-keygen -o backup.key
    s3:
      url: https://s3.example.com/shop-etcd
      accessKey: {env: ETCD_S3_KEY}
      secretKey: {env: ETCD_S3_SECRET}
volumes:
  backup:
    every: 10m # a disaster loses at most 15 minutes of orders
    keep: 144 # one day
    keepDaily: 14
    keepWeekly: 8
    password: {env: VOLUMES_PASSWORD}
    s3:
      url: https://s3.example.com/shop-volumes
      accessKey: {env: VOLUMES_S3_KEY}
      secretKey: {env: VOLUMES_S3_SECRET}

addons:
  local-storage: {}
  ingress:
    expose: provider
    https:
      email: NAME@YOUR-DOMAIN
      domains: [{name: shop.example.com, namespaces: [shop]}]
  operator-on-masters: {manifests: operator-on-masters.yaml}
  cnpg:
    namespace: cnpg-system
    manifests: {url: "https://raw.githubusercontent.com/cloudnative-pg/cloudnative-pg/v1.31.0/releases/cnpg-1.31.0.yaml", sha256: 8c21ba315125dc9b32f7c7e91dd25afd417b13865d5d4b1fd924b3387a404520}
  shop:
    namespace: shop
    manifests: [database.yaml, shop.yaml]
    images: [shop.tar]
