# Generates the objects of kubeadm's add-ons.
# Prints those of the add-on $1, with kubeadm's configuration in the file $2.
print_addon() {
  local objects
  objects=$(kubeadm init phase addon "$1" --config "$2" --print-manifest) || return
  # kubeadm reports its patches in the same output, and omits the line break before a patched object.
  sed '/^\[patches\]/d; s/^---apiVersion/---\napiVersion/' <<< "$objects"
}
