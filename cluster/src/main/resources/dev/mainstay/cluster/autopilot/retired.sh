# Prints "blocked NODE" for each name in the admission policy for replaced nodes, and "kept NODE" for each of their Nodes. Changes nothing.
# Needs: clients
found=$(kubectl_here --request-timeout 10s get validatingadmissionpolicies,validatingadmissionpolicybindings,nodes -l node-restriction.kubernetes.io/mainstay-retired \
  -o 'jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.annotations.mainstay\.dev/nodes}{"\n"}{end}')
# The policy has no effect without its binding.
awk '$1 == "Node" {print "kept", $2} $1 ~ /Policy$/ {count = split($0, names)} $1 ~ /Binding$/ {for (i = 3; i <= count; i++) print "blocked", names[i]}' <<< "$found"
