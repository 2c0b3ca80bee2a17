# Lets a node take pods again that was emptied, unless somebody else had cordoned it before. $1: its full name.
# Prints "cordoned" if it stays cordoned.
# Needs: clients
leaving=$(kubectl_here --request-timeout 20s get node "$1" -o 'jsonpath={.metadata.annotations.mainstay\.dev/leaving}')
[ "$leaving" != true ] || kubectl_here --request-timeout 20s uncordon "$1" > /dev/null
kubectl_here --request-timeout 20s annotate node "$1" mainstay.dev/leaving- > /dev/null
[ "$leaving" != cordoned ] || echo cordoned
