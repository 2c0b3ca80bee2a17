# Prints the kubelet configuration that kubeadm generates from new settings. Writes only to a temporary directory. Standard input: one
# "MODE NAME BASE64" line for kubeadm.yaml, and one for each file in patches/ that the plan changes.
# Needs: input nodes/upgrade/kubelet
take_input "$1"
folder=$(mktemp -d /run/mainstay/diff.XXXXXX)
trap 'rm -rf "$input" "$folder"' EXIT
log=$folder/log
cp -r /etc/mainstay/patches "$folder/" 2> /dev/null || mkdir -p "$folder/patches"
while read -r mode name data; do
  if [ "$mode" = absent ]; then rm -f "$folder/$name"; else base64 -d <<< "$data" > "$folder/$name"; fi
done < "$input"
sed -i "s|^\(  directory: \)/etc/mainstay/patches$|\1$folder/patches|" "$folder/kubeadm.yaml"
make_kubelet_config "$folder"
cat "$folder/config.yaml"
