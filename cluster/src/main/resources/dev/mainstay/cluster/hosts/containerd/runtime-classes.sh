# Applies the RuntimeClasses on standard input, and deletes those that the other arguments name.
# Needs: clients input
take_input "$1"
shift
[ ! -s "$input" ] || kubectl_here --request-timeout 60s apply --server-side --field-manager mainstay -f "$input"
[ $# = 0 ] || kubectl_here --request-timeout 60s delete runtimeclasses --ignore-not-found "$@"
