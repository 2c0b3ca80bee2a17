---
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint:
  advertiseAddress: 10.77.0.12
  bindPort: 6443
nodeRegistration:
  name: m2.demo.internal
  criSocket: unix:///run/containerd/containerd.sock
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
clusterName: demo
kubernetesVersion: v1.36.3
controlPlaneEndpoint: api.demo.internal:7443
encryptionAlgorithm: ECDSA-P256
networking:
  podSubnet: 10.244.0.0/16
  serviceSubnet: 10.96.0.0/12
  dnsDomain: cluster.local
apiServer:
  certSANs:
  - 127.0.0.1
  - localhost
  - api.demo.internal
  - '*.demo.internal'
  extraArgs:
  - name: etcd-servers
    value: https://127.0.0.1:2379
  - name: shutdown-delay-duration
    value: 5s
scheduler:
  extraArgs:
  - name: bind-address
    value: '::'
  - name: v
    value: '2'
etcd:
  local:
    dataDir: /var/lib/etcd
    serverCertSANs:
    - '*.demo.internal'
    peerCertSANs:
    - '*.demo.internal'
    extraEnvs:
    - name: NODE_NAME
      valueFrom:
        fieldRef:
          fieldPath: spec.nodeName
    extraArgs:
    - name: advertise-client-urls
      value: https://$(NODE_NAME):2379
    - name: initial-advertise-peer-urls
      value: https://$(NODE_NAME):2380
    - name: listen-client-urls
      value: https://0.0.0.0:2379
    - name: listen-peer-urls
      value: https://0.0.0.0:2380
