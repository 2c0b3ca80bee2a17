# Changes which CAs this master trusts, or which sign its control plane certificates. Standard input: the kubeadm configuration.
# $2: "trust" or "signer". $3: the new state.
# Needs: certificates/renew control-plane health input kubelet-record proxy rotation/change step-lock
take_input "$1"
one_at_a_time
aspect=$2 goal=$3
record "$aspect" "to-$goal"
trust=$(sed s/to-// $rotation/trust) signer=$(sed s/to-// $rotation/signer)
manifest=/etc/kubernetes/manifests/kube-controller-manager.yaml

stage_certificates
for ca in "${all_cas[@]}"; do
  trusted_file "$ca.crt" "$trust" "$signer" > "$staged/pki/$ca.crt"
  cat "$rotation/$signer/$ca.key" > "$staged/pki/$ca.key"
done
if [ -e $rotation/new/sa.key ]; then
  trusted_file sa.pub "$trust" "$signer" > $staged/pki/sa.pub
  cat "$rotation/$signer/sa.key" > $staged/pki/sa.key
fi
rm -f $staged/pki/$cross_ca
[ ! -e "$rotation/$signer/$cross_ca" ] || cp "$rotation/$signer/$cross_ca" $staged/pki
# The controller manager signs only with a file that has a single certificate.
openssl x509 -in $staged/pki/ca.crt -out $staged/pki/signing-ca.pem
[ "$aspect" != signer ] || issue_staged "$input" all
# Other kubeconfigs in that directory belong to the host's owner, and may be for other servers.
for kubeconfig in "$staged"/{admin,super-admin,controller-manager,scheduler,kubelet}.conf; do
  [ ! -e "$kubeconfig" ] || trust_in_kubeconfig "$kubeconfig" $staged/pki/ca.crt
done

# Makes the controller manager sign with file $1 instead of $2.
sign_with() {
  (umask 077 && sed "s|--cluster-signing-cert-file=$pki/$2\$|--cluster-signing-cert-file=$pki/$1|" $manifest > /etc/kubernetes/manifest.mainstay-new)
  replace_file $manifest /etc/kubernetes/manifest.mainstay-new
  remember_what_kubelet_reads $manifest
}
# etcd and the API server reload their certificates, but not all of their CAs and not the service account key.
restarts=
if [ "$aspect" = trust ] || [ -e $rotation/new/sa.key ]; then
  restarts=yes
  trap 'rm -f "$input"; systemctl start kubelet.service' EXIT
  end_control_plane
fi
if [ "$trust" = both ] && [ -n "$restarts" ]; then
  install -m 644 $staged/pki/signing-ca.pem $pki
  sign_with signing-ca.pem ca.crt
fi
install_staged
[ -e "$rotation/$signer/$cross_ca" ] || rm -f $pki/$cross_ca
if [ "$trust" != both ]; then
  sign_with ca.crt signing-ca.pem
  rm $pki/signing-ca.pem
fi
lay_authority
if [ -n "$restarts" ]; then
  systemctl reload mainstay-proxy.service
  systemctl start kubelet.service
  for component in kube-controller-manager kube-scheduler; do until_is "the kubelet did not start $component" is_running $component; done
  new_files=
fi
load_certificates serve
is_relayed() { [ "$(relay)" = 200 ]; }
until_is "the local proxy does not consider this master healthy" is_relayed
record "$aspect" "$goal"
