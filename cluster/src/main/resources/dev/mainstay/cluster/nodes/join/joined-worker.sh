# Marks a worker as done once its kubelet holds its own credentials. $1: its address.
# Needs: failures files kubelet-record proxy step-lock
one_at_a_time
systemctl is-active -q kubelet.service || die "the kubelet is not running: $(kubelet_last_lines)"
[ -f /etc/kubernetes/kubelet.conf ] || die "the kubelet has no kubeconfig"
lay_authority
remember_what_kubelet_reads
remember address "$1"
remember stage provisioned
