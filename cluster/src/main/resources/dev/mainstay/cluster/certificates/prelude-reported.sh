# The addresses in the status of Nodes. Kubelets can write them, so they are not trusted.
# Needs: clients

# Prints "NODE ADDRESS" for each of them. Quoting keeps an address on its line.
reported_addresses() {
  kubectl_here --request-timeout 20s get nodes -o go-template='{{range .items}}{{$node := .metadata.name}}{{range .status.addresses}}{{printf "%s %q\n" $node .address}}{{end}}{{end}}' | tr -d '"'
}
