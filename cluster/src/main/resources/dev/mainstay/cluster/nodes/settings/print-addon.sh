# Prints the objects that kubeadm generates for the add-on $2. Changes nothing. Standard input: kubeadm's configuration.
# Needs: input
take_input "$1"
objects=$(kubeadm init phase addon "$2" --config "$input" --print-manifest)
# kubeadm reports its patches in the same output, and omits the line break before a patched object.
sed '/^\[patches\]/d; s/^---apiVersion/---\napiVersion/' <<< "$objects"
