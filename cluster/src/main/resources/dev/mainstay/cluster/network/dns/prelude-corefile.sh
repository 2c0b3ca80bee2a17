# Reads and replaces the CoreDNS configuration.
# Needs: network/dns/dns clients
read_corefile() { kube_dns get configmap coredns -o 'jsonpath={.data.Corefile}'; }
# Replaces the Corefile with standard input.
write_corefile() {
  local folder=/run/mainstay/dns
  mkdir -p $folder
  cat > $folder/Corefile
  ensure_new_pods 1
  grep -q kubernetes $folder/Corefile || die "the CoreDNS configuration differs from kubeadm's, so it was not changed"
  kube_dns create configmap coredns --from-file=$folder/Corefile --dry-run=client -o yaml | kubectl_here --request-timeout 20s replace -f - > /dev/null
  rm -rf $folder
}
# Replaces the Corefile with standard input and recreates the CoreDNS pods. Pods that have crashed would otherwise wait minutes for their
# next restart. Running pods would keep the nameservers that their hosts had when they started.
use_corefile() {
  write_corefile
  kube_dns delete pod -l k8s-app=kube-dns --field-selector status.phase!=Pending --wait=false > /dev/null
}
