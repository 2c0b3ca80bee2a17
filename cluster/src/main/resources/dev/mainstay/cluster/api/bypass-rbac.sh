# Sends the requests on standard input in order, as a member of system:masters, which RBAC does not restrict. $2: the timeout of each one in
# seconds. The certificate is signed here, is valid for ten minutes, and is deleted when this script ends.
# Needs: api/requests
take_input "$1"
[ -s /etc/kubernetes/pki/ca.key ] ||
  die "this master has no CA key. Ask the owner of the CA for a certificate of the group system:masters, and create the binding with it"
# kubeadm needs a version and an address to accept a configuration. It connects to neither.
credentials=$(kubeadm kubeconfig user --client-name mainstay-recovery --org system:masters --validity-period 10m --config <(cat << EOF
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 192.0.2.1}
nodeRegistration: {name: recovery, criSocket: "unix:///run/containerd/containerd.sock"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short)
encryptionAlgorithm: ECDSA-P256
EOF
))
print_kubeconfig() { echo "$credentials"; }
send_requests "$2"
print_retry_after
