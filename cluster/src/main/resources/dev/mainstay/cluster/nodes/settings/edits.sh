# Prints the objects of the add-ons $3... (coredns, kube-proxy) as the cluster has them and as kubeadm generates them, "KEY BASE64" a line.
# Changes nothing. Standard input: kubeadm's configuration with the settings that were applied last. $2: the version that the cluster runs.
# Keys: "live" (JSON, with field managers), "generated" (YAML), and "same-kubeadm" if kubeadm has that version too.
# Needs: clients input nodes/settings/addons
take_input "$1"
version=$2
shift 2
objects=()
for addon; do
  case $addon in
    coredns) objects+=(deployment/coredns service/kube-dns clusterrole/system:coredns serviceaccount/coredns) ;;
    kube-proxy) objects+=(daemonset/kube-proxy configmap/kube-proxy serviceaccount/kube-proxy) ;;
  esac
done
for addon; do
  { generated=$(print_addon "$addon" "$input" 2> /dev/null) || generated=; echo "generated $(base64 -w0 <<< "$generated")" > "$input.$addon"; } &
done
live=$(set -o pipefail; kubectl_here --request-timeout 20s -n kube-system get "${objects[@]}" --ignore-not-found --show-managed-fields -o json | base64 -w0)
echo "live $live"
wait
for addon; do
  cat "$input.$addon"
  rm -f "$input.$addon"
done
[ "$(kubeadm version -o short)" != "$version" ] || echo "same-kubeadm -"
