# What a cluster of one master answers (its files are not what Mainstay would write), to whichever of Mainstay's scripts asks: each reads its own keys only.
encoded() { printf '%s %s\n' "$1" "$(base64 -w0)"; }

# observe.sh
cat <<'LINES'
architecture x86_64
init systemd
hostname m1
machine-id 0123456789abcdef0123456789abcdef
cgroup 2
cpus 4
memory-mib 3924
disk-free-mib 31337
cap-sys-resource 1
conntrack-writable 1
nameservers 2
listens 22 sshd
listens 6443 kube-apiserver
listens 7443 haproxy
file aaaa /etc/mainstay/haproxy.cfg
file bbbb /etc/crictl.yaml
mode 644 /etc/crictl.yaml
unit containerd active enabled
unit kubelet active enabled
unit mainstay-proxy active enabled
artifact 1111
trace /etc/kubernetes/kubelet.conf
cluster-endpoint https://api.rehearsal.internal:7443
kubeconfig kubelet https://127.0.0.1:6443
advertises 127.0.0.1
ready 1
kubelet v1.36.3
round-trip-class 150
master-asked 127.0.0.2
round-trip 127.0.0.2 80
LINES
echo "clock $(date +%s%3N)"
encoded hosts-file <<'LINES'
127.0.0.1 localhost
# BEGIN mainstay rehearsal generation 1
127.0.0.1 api.rehearsal.internal
127.0.0.1 m1.rehearsal.internal m1
# END mainstay rehearsal
LINES
encoded node-json <<< '{"clusterId": "11111111-2222-3333-4444-555555555555", "cluster": "rehearsal", "node": "m1", "role": "master"}'
encoded stage <<< provisioned

# cluster.sh
encoded nodes <<'LINES'
{"items": [{"metadata": {"name": "m1.rehearsal.internal"}, "status": {
  "addresses": [{"address": "127.0.0.1", "type": "InternalIP"}],
  "conditions": [{"type": "Ready", "status": "True"}], "nodeInfo": {"kubeletVersion": "v1.36.3"}}}]}
LINES
encoded daemonsets <<'LINES'
{"kind": "DaemonSetList", "items": [{"metadata": {"name": "kube-proxy"}, "status": {"desiredNumberScheduled": 1, "numberReady": 1}}]}
LINES
encoded deployments <<'LINES'
{"kind": "DeploymentList", "items": [{"metadata": {"name": "coredns"}, "spec": {"replicas": 2}, "status": {"readyReplicas": 2}}]}
LINES
encoded network <<'LINES'
{"kind": "DaemonSetList", "items": [{"metadata": {"name": "kube-flannel-ds"}, "status": {"desiredNumberScheduled": 1, "numberReady": 1}}]}
LINES
encoded endpoints <<< '{"items": [{"endpoints": [{"addresses": ["127.0.0.1"]}]}]}'
encoded description <<< '{"data": {"cluster.json": "{\"name\": \"rehearsal\"}"}}'
encoded corefile <<< '{"data": {"Corefile": ".:53 { kubernetes cluster.local }"}}'
encoded policies <<< '{"items": []}'
encoded runtimes <<< '{"items": []}'
encoded members <<'LINES'
{"members": [{"ID": 10276657743932975437, "name": "m1.rehearsal.internal",
  "peerURLs": ["https://m1.rehearsal.internal:2380"]}]}
LINES
encoded etcd-status <<'LINES'
[{"Status": {"header": {"member_id": 10276657743932975437}, "leader": 10276657743932975437}}]
LINES

# health.sh; the certificate is valid for 100 years
echo "backend masters self no check 3600"
echo "backend alive self UP 3600"
echo "backend ready self UP 3600"
encoded "certificate /etc/kubernetes/pki/apiserver.crt" <<'LINES'
-----BEGIN CERTIFICATE-----
MIIBcTCCARigAwIBAgIUGiC63zf2JgFev/Xre1W02NvGip0wCgYIKoZIzj0EAwIw
DzENMAsGA1UEAwwEbGVhZjAgFw0yNjExMjMxNjQwMDBaGA8yMTI2MTAzMDE2NDAw
MFowDzENMAsGA1UEAwwEbGVhZjBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABCNl
rQAf+9sg939OHsJwJsi8ISSe6mBLWKbVZBuesjq0xC8e9/jn6Ieq4PUmUQlRTJLm
WpzmxcBuQPPJJeUKyLyjUDBOMB0GA1UdDgQWBBRqFyZQEHYo5LxSRxTdRhDzWi3g
fDAfBgNVHSMEGDAWgBRqFyZQEHYo5LxSRxTdRhDzWi3gfDAMBgNVHRMBAf8EAjAA
MAoGCCqGSM49BAMCA0cAMEQCIGmMgsQeOPN2Xq7xvr758rFdeIgeW9SHPyeheZ/v
TAOeAiBYsMVWjAeIuc/Yl1JIQ39xs7WNV0zQ8ZGisxvIwUkWKQ==
-----END CERTIFICATE-----
LINES
echo "end ok"
