# Deletes the CoreDNS pod $1, so that it starts on another node. Exits with 75 while no new pod could be created.
# Needs: network/dns/dns
ensure_new_pods 75
kube_dns delete pod "$1" --ignore-not-found --wait=false
