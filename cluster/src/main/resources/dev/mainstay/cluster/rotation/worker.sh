# Changes which CAs this worker trusts. $1: the new state.
# Needs: certificates/kubelet proxy rotation/change step-lock
one_at_a_time
record trust "to-$1"
trusted_file ca.crt "$1" old > $pki/ca.crt.mainstay-new
replace_file $pki/ca.crt
lay_authority
trust_in_kubeconfig /etc/kubernetes/kubelet.conf $pki/ca.crt
# The kubelet reloads ca.crt, but not its kubeconfig. Until its certificates are replaced, the cross-signed CA makes up for that.
[ "$1" = both ] || reload_kubelet
record trust "$1"
