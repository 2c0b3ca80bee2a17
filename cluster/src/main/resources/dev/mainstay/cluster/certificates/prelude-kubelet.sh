# Replaces the certificates that a kubelet did not renew itself. The command line and the renewal timer both use it.
# Needs: failures files
kubelet_pki=/var/lib/kubelet/pki
# Prints a new key and client certificate for a kubelet as PEM. This master's CA key signs it, so no API server is needed. $1: the kubeadm
# configuration. $2: the full name of the node. $3: the validity.
sign_kubelet_client() {
  local kubeconfig part
  mkdir -p /var/lib/mainstay/log
  kubeconfig=$(kubeadm kubeconfig user --config "$1" --client-name "system:node:$2" --org system:nodes \
    --validity-period "$3" 2> /var/lib/mainstay/log/sign.log) || kubeadm_error /var/lib/mainstay/log/sign.log
  for part in client-certificate-data client-key-data; do
    printf '%s\n' "$kubeconfig" | sed -n "s/^ *$part: //p" | base64 -d
  done
}
# Makes the key and certificate on standard input the kubelet's current ones. $1: "client" or "server".
install_kubelet_pair() {
  local pair current=$kubelet_pki/kubelet-$1-current.pem
  mkdir -p $kubelet_pki
  # The kubelet's own store uses these names (client-go, util/certificate/certificate_store.go).
  pair=$kubelet_pki/kubelet-$1-$(date +%Y-%m-%d-%H-%M-%S).pem
  (umask 077 && cat > "$pair.part")
  grep -q 'BEGIN CERTIFICATE' "$pair.part" || die "the received data contains no certificate"
  replace_file "$pair" "$pair.part"
  ln -sfn "$pair" "$current.part"
  mv -fT "$current.part" "$current"
  # "kubeadm init" embeds the certificate in the kubeconfig until its last phase.
  if [ "$1" = client ] && grep -q 'client-certificate-data:' /etc/kubernetes/kubelet.conf; then
    sed -i -e "s|client-certificate-data: .*|client-certificate: $current|" -e "s|client-key-data: .*|client-key: $current|" /etc/kubernetes/kubelet.conf
  fi
}
# A kubelet that starts without a serving certificate generates or requests one.
discard_kubelet_server_pair() { rm -f $kubelet_pki/kubelet.{crt,key} $kubelet_pki/kubelet-server-current.pem; }
# Restarts the kubelet, and waits until it is healthy.
reload_kubelet() {
  local tries=0
  systemctl reset-failed kubelet.service 2> /dev/null || true
  systemctl restart kubelet.service
  until [ "$(timeout 2 bash -c 'exec 3<> /dev/tcp/127.0.0.1/10248 && printf "GET /healthz HTTP/1.0\r\n\r\n" >&3 && tail -n 1 <&3' 2> /dev/null)" = ok ]; do
    tries=$((tries + 1))
    [ $tries -lt 240 ] || die "the kubelet did not become healthy: $(kubelet_last_lines)"
    sleep 0.25
  done
}
