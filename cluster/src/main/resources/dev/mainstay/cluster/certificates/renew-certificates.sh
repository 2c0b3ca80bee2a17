# Renews certificates of this master. Standard input: the kubeadm configuration. $2...: ANSWER and NAME... as for renew_master.
# Needs: certificates/renew input step-lock
take_input "$1"
one_at_a_time
shift
renew_master "$input" "$@"
