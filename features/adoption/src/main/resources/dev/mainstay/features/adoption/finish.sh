# Ends the adoption of this node. Standard input: the kubelet settings of the cluster file, which the kubelet already has.
# Needs: files input ownership step-lock
take_input "$1"
one_at_a_time
install -m 644 "$input" /etc/mainstay/kubelet-settings.yaml.mainstay-new
replace_file /etc/mainstay/kubelet-settings.yaml
rm -f $unmanaged
sync -d /etc/mainstay
