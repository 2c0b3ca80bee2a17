# Gives kube-proxy other settings. Its pods begin anew.
# Standard input: kubeadm's configuration. $2: the digest of the settings.
# Needs: nodes/settings/kube-proxy nodes/settings/stored clients input
take_input "$1"
log=/run/mainstay/kube-proxy.log
refused=$(refused_by_kube_proxy "$input")
[ -z "$refused" ] || fail component-settings-rejected "kube-proxy rejects the new settings and keeps its old ones:
$refused"
kubeadm_phase addon kube-proxy
hasten_kube_proxy
kubectl_here -n kube-system rollout restart daemonset/kube-proxy > /dev/null
remember_stored "kube-proxy=$2"
# where a master's controllers have just begun anew, it takes them some seconds to begin with it; a node that is down holds it up
kubectl_here -n kube-system rollout status daemonset/kube-proxy --timeout 60s > /dev/null 2>&1 || echo "some kube-proxy pods have not been replaced yet"
