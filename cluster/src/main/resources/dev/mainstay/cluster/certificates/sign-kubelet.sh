# Prints a new key and client certificate for a kubelet, as PEM in base64. The output is secret. Standard input: the kubeadm configuration.
# $2: the full name of the node. $3: the validity.
# Needs: certificates/kubelet input step-lock
take_input "$1"
one_at_a_time
pair=$(sign_kubelet_client "$input" "$2" "$3")
base64 -w0 <<< "$pair"
