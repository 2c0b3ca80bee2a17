# Prints the objects that kubeadm generates for the add-on $2. Changes nothing. Standard input: kubeadm's configuration.
# Needs: input nodes/settings/addons
take_input "$1"
print_addon "$2" "$input"
