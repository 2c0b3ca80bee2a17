# Stores the parts $2... of the settings, "kubeadm" or "kubelet", in their ConfigMaps. Standard input: kubeadm's configuration.
# Needs: nodes/settings/stored input
take_input "$1"
log=/run/mainstay/store-config.log
for part in "${@:2}"; do kubeadm_phase upload-config "$part"; done
