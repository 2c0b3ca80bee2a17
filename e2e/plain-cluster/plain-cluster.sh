#!/usr/bin/env bash
# Creates a cluster with kubeadm alone on empty playground hosts, for the tests of adoption.
# Usage: plain-cluster.sh PLAYGROUND-DIRECTORY BUNDLE-DIRECTORY HOST...      (hosts named m* become masters; m1 comes first)
# If the playground lists IPv6 addresses, the cluster is dual-stack with IPv6 first. Each kubelet then needs --node-ip=IPV6,IPV4.
# Optional variables:
#   CLUSTER   more lines of the ClusterConfiguration
#   INIT      more lines of the InitConfiguration
#   KUBELET   more lines of the KubeletConfiguration
#   DOMAIN    the domain of the node names
#   PACKAGES  if set, Kubernetes is installed as a deb package, and the hosts must have Debian's containerd
#   NETWORK   "flannel" (the default), or "routes" for the bridge plugin with static routes
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
state=$1 bundle=$2
shift 2
address() { sed -n "s/^  $1: //p" "$state/cluster.yaml"; }
on() { ssh -i "$state/id_ed25519" -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR "root@$(address "$1")" "${@:2}"; }
kubectl() { on m1 kubectl --kubeconfig /etc/kubernetes/admin.conf "$@"; }
image() { jq -r --arg name "/$1" '.artifacts[] | select(.name | endswith($name)) | .name + ":" + .version' "$bundle/manifest.json"; }

prepare() {
  local role=worker list
  [[ $1 != m* ]] || role=master
  list=$(jq -r --arg role $role '.artifacts[] | select((.roles | map(ascii_downcase) | index($role)) and (.name | test("^etcd[cu]tl$") | not))
    | "\(.file) \(.kind | ascii_downcase) \(.offset // 0) \(.size) \(.destination)"' "$bundle/manifest.json" | grep -v ' archive ')
  cut -d' ' -f1 <<< "$list" | sort -u | tar -C "$bundle" -cf - -T - | on "$1" 'mkdir /root/bundle && tar -xf - -C /root/bundle'
  on "$1" 'cat > /root/bundle/list' <<< "$list"
  on "$1" bash -s "$(image pause)" "${PACKAGES:-}" < "$here/plain-host.sh"
}
jobs=()
for host; do
  prepare "$host" &
  jobs+=($!)
done
for job in "${jobs[@]}"; do wait "$job"; done

pods=10.244.0.0/16 services=10.96.0.0/12 api=10.96.0.1 iptables=iptables flannel='"Network": "10.244.0.0/16"'
if [[ $(address m1) = *:* ]]; then
  pods=fd00:10:244::/56,$pods services=fd00:10:96::/112,$services api=fd00:10:96::1 iptables=ip6tables
  flannel+=', "EnableIPv6": true, "IPv6Network": "fd00:10:244::/56"'
  for host; do on "$host" sysctl -qw net.ipv6.conf.all.forwarding=1; done
fi
on m1 'cat > /root/init.yaml' << EOF
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: "$(address m1)"}
${INIT:-}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(image kube-apiserver | cut -d: -f2)
networking: {podSubnet: "$pods", serviceSubnet: "$services"}
${CLUSTER:-}
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
failCgroupV1: false
${KUBELET:-}
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
conntrack: {maxPerCore: 0, min: 0}
EOF
run_kubeadm() { on "$1" "$2 --node-name $1${DOMAIN:+.$DOMAIN} --ignore-preflight-errors SystemVerification > kubeadm.log 2>&1 || { tail -n 20 kubeadm.log; false; }"; }
run_kubeadm m1 'kubeadm init --config init.yaml'
# Playground hosts have no nameserver, and CoreDNS exits if it has none to forward to.
kubectl -n kube-system get configmap coredns -o yaml | sed -e '/^ *forward \. /,/}/d' -e '/^ *loop$/d' | kubectl replace -f -
if [ "${NETWORK:-flannel}" = flannel ]; then
  # Like upstream's flannel, this one reaches the API through its Service. A connection from before kube-proxy's rules would hang for 30 s.
  sed -e "s|@NETWORK@|$flannel|; s|--iface=.*|--iface=host0|" -e 's|@BRIDGE_MTU@||; s|@BACKEND@|{"Type": "vxlan"}|; s|@ANNOTATIONS@||; s|00-mainstay-|10-|' \
    -e "s#exec /opt/bin/flanneld#until $iptables -t nat -S KUBE-SERVICES | /bin/busybox grep -q default/kubernetes; do sleep 0.5; done; &#" \
    -e "s|@ENDPOINT_NAME@|$api|; s|@ENDPOINT_PORT@|443|; s|@IMAGE@|$(image flannel)|" \
    "$here/../../cluster/src/main/resources/dev/mainstay/cluster/network/pods/flannel.yaml" | kubectl apply -f -
fi
join=$(on m1 kubeadm token create --print-join-command)
for host in "${@:2}"; do
  if [[ $host = m* ]]; then
    on m1 'cd /etc && tar -cf - kubernetes/pki/{,front-proxy-,etcd/}ca.* kubernetes/pki/sa.*' | on "$host" tar -xf - -C /etc
    run_kubeadm "$host" "$join --control-plane --apiserver-advertise-address $(address "$host")"
  else
    run_kubeadm "$host" "$join"
  fi
done
if [ "${NETWORK:-}" = routes ]; then
  for host; do
    range=$(kubectl wait "node/$host" --for 'jsonpath={.spec.podCIDR}' -o 'jsonpath={.spec.podCIDR}')
    on "$host" 'mkdir -p /etc/cni/net.d && cat > /etc/cni/net.d/10-routes.conflist' << EOF
{"name": "routes", "cniVersion": "0.3.1", "plugins": [{"type": "bridge", "isDefaultGateway": true, "ipam": {"type": "host-local", "subnet": "$range"}}]}
EOF
    for other; do [ "$other" = "$host" ] || on "$other" ip route add "$range" via "$(address "$host")"; done
  done
fi
kubectl wait --for condition=Ready nodes --all --timeout 5m
kubectl -n kube-system rollout status deployment/coredns --timeout 5m
sed "s|@IMAGE@|$(image flannel)|; s|@DOMAIN@|${DOMAIN:+.$DOMAIN}|" "$here/workload.yaml" | kubectl apply -f -
kubectl wait --for condition=Ready pod/server pod/client --timeout 5m
