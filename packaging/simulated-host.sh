# What a cluster of one master answers (its files are not what Mainstay would write), to whichever of Mainstay's scripts asks: each reads its own keys only.
json() { printf '%s %s\n' "$1" "$(tr -d '\n')"; }
text() { printf 'text %q\n' "$1"$'\n'"$(cat)"$'\n'; }

# observe.sh
cat <<'LINES'
architecture x86_64
init systemd
hostname m1
machine-id 0123456789abcdef0123456789abcdef
cgroup 2
allowed-cpus 0-3
online-cpus 0-3
memory-kib 4018176
disk /var/lib 1 4096 9000000 8000000 90000 80000
disk /var/lib/etcd 1 4096 9000000 8000000 90000 80000
capabilities 1ffffffffff
conntrack-writable 1
pod-families ipv4
listens 22 sshd
listens 6443 kube-apiserver
listens 7443 haproxy
file aaaa /etc/mainstay/haproxy.cfg
file bbbb /etc/crictl.yaml
stat 644 root:root 1 2 3 /etc/crictl.yaml
trace /etc/kubernetes/kubelet.conf
server admin https://api.rehearsal.internal:7443
server kubelet https://127.0.0.1:6443
ready 1
kubelet v1.36.3
round-trip-class 150
master-asked 127.0.0.2
round-trip 127.0.0.2 80
LINES
echo "clock $(date +%s%3N)"
printf 'Id=%s.service\nActiveState=active\nUnitFileState=enabled\n\n' containerd kubelet mainstay-proxy | text units
text /var/lib/mainstay/installed <<< '1111 1 2 /etc/crictl.yaml'
text /var/lib/kubelet/config.yaml <<< $'clusterDNS:\n- 10.96.0.10\nresolvConf: /etc/resolv.conf'
text /etc/resolv.conf <<< 'nameserver 192.0.2.1'
text /etc/hosts <<'LINES'
127.0.0.1 localhost
# BEGIN mainstay rehearsal generation 1
127.0.0.1 api.rehearsal.internal
127.0.0.1 m1.rehearsal.internal m1
# END mainstay rehearsal
LINES
text /etc/mainstay/node.json <<< '{"clusterId": "11111111-2222-3333-4444-555555555555", "cluster": "rehearsal", "node": "m1", "role": "master"}'
text /etc/mainstay/stage <<< provisioned

# cluster.sh
json nodes <<'LINES'
{"items": [{"metadata": {"name": "m1.rehearsal.internal"}, "status": {
  "addresses": [{"address": "127.0.0.1", "type": "InternalIP"}],
  "conditions": [{"type": "Ready", "status": "True"}], "nodeInfo": {"kubeletVersion": "v1.36.3"}}}]}
LINES
json daemonsets <<'LINES'
{"kind": "DaemonSetList", "items": [{"metadata": {"name": "kube-proxy"}, "status": {"desiredNumberScheduled": 1, "numberReady": 1}}]}
LINES
json deployments <<'LINES'
{"kind": "DeploymentList", "items": [{"metadata": {"name": "coredns"}, "spec": {"replicas": 2}, "status": {"readyReplicas": 2}}]}
LINES
json network <<'LINES'
{"kind": "DaemonSetList", "items": [{"metadata": {"name": "kube-flannel-ds"}, "status": {"desiredNumberScheduled": 1, "numberReady": 1}}]}
LINES
json endpoints <<< '{"items": [{"endpoints": [{"addresses": ["127.0.0.1"]}]}]}'
json description <<< '{"data": {"cluster.json": "{\"name\": \"rehearsal\"}"}}'
json corefile <<< '{"data": {"Corefile": ".:53 { kubernetes cluster.local }"}}'
json policies <<< '{"items": []}'
json runtimes <<< '{"items": []}'
json members <<'LINES'
{"members": [{"ID": 10276657743932975437, "name": "m1.rehearsal.internal",
  "peerURLs": ["https://m1.rehearsal.internal:2380"]}]}
LINES
json etcd-status <<'LINES'
[{"Status": {"header": {"member_id": 10276657743932975437}, "leader": 10276657743932975437}}]
LINES

# Also observe.sh. The certificate is valid for 100 years
echo "backend masters self no check 3600"
echo "backend alive self UP 3600"
echo "backend ready self UP 3600"
json "certificate /etc/kubernetes/pki/apiserver.crt" <<'LINES'
MIIBcTCCARigAwIBAgIUGiC63zf2JgFev/Xre1W02NvGip0wCgYIKoZIzj0EAwIw
DzENMAsGA1UEAwwEbGVhZjAgFw0yNjExMjMxNjQwMDBaGA8yMTI2MTAzMDE2NDAw
MFowDzENMAsGA1UEAwwEbGVhZjBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABCNl
rQAf+9sg939OHsJwJsi8ISSe6mBLWKbVZBuesjq0xC8e9/jn6Ieq4PUmUQlRTJLm
WpzmxcBuQPPJJeUKyLyjUDBOMB0GA1UdDgQWBBRqFyZQEHYo5LxSRxTdRhDzWi3g
fDAfBgNVHSMEGDAWgBRqFyZQEHYo5LxSRxTdRhDzWi3gfDAMBgNVHRMBAf8EAjAA
MAoGCCqGSM49BAMCA0cAMEQCIGmMgsQeOPN2Xq7xvr758rFdeIgeW9SHPyeheZ/v
TAOeAiBYsMVWjAeIuc/Yl1JIQ39xs7WNV0zQ8ZGisxvIwUkWKQ==
LINES
echo "end ok"
