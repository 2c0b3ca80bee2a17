#!/bin/bash
# Turns new mount, network and PID namespaces into a master that runs only etcd and kube-apiserver. It ends with its standard input.
# Arguments: the directory of a bundle, the Helm binary, and a directory for logs.
set -eu
bundle=$1 awk=$(readlink -f "$(command -v awk)")
ip link set lo up
for directory in /etc /run /usr/local; do mount -t tmpfs sandbox $directory; done
mkdir -p /etc/kubernetes/pki /usr/local/{bin,lib/mainstay/tools} /run/images
echo '127.0.0.1 localhost' > /etc/hosts
export PATH=/usr/local/bin:$PATH
ln -s "$awk" /usr/local/bin/awk
ln -s "$bundle/bin/kubectl" /usr/local/bin
ln -s "$2" /usr/local/lib/mainstay/helm
tar -xf "$bundle/host-tools.tar.gz" -C /usr/local/lib/mainstay/tools
unpack() {
  local program=$1 blob
  tar -xf "$bundle/images/$program.tar" -C /run/images
  # Only one of the blobs is a layer with the program.
  for blob in /run/images/blobs/sha256/*; do tar -xf "$blob" -C / --wildcards "*usr/local/bin/$program" "*usr/local/bin/$program-*" 2> /dev/null || true; done
  rm -r /run/images/*
}
unpack etcd
unpack kube-apiserver

cd /etc/kubernetes/pki
# One certificate serves as the CA, the server and the administrator.
openssl req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ca.key -out ca.crt -subj /O=system:masters/CN=admin \
  -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:true
cat > ../admin.conf <<CONFIG
current-context: c
contexts: [{name: c, context: {cluster: c, user: c}}]
clusters: [{name: c, cluster: {server: "https://127.0.0.1:6443", certificate-authority: $PWD/ca.crt}}]
users:
  - name: c
    user:
      client-certificate-data: $(base64 -w0 ca.crt)
      client-key-data: $(base64 -w0 ca.key)
CONFIG
etcd --data-dir /run/etcd --log-level error > "$3/etcd.log" 2>&1 &
kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address 192.0.2.1 --service-cluster-ip-range 10.96.0.0/16 --allow-privileged --authorization-mode RBAC \
  --tls-cert-file ca.crt --tls-private-key-file ca.key --client-ca-file ca.crt --disable-admission-plugins StorageObjectInUseProtection \
  --service-account-issuer https://test --service-account-key-file ca.crt --service-account-signing-key-file ca.key > "$3/api.log" 2>&1 &
until curl -sf --cacert ca.crt --cert ca.crt --key ca.key https://127.0.0.1:6443/readyz > /dev/null; do
  kill -0 $! || { tail "$3"/*.log >&2; exit 1; }
  sleep 0.2
done
echo ready
# Each line asks for the scheduler.
while read -r _; do
  unpack kube-scheduler
  kube-scheduler --kubeconfig /etc/kubernetes/admin.conf --leader-elect=false --secure-port 0 --kube-api-qps 500 --kube-api-burst 500 > "$3/scheduler.log" 2>&1 &
done
