# Changes labels, annotations and taints of nodes. Each change is "label|annotate|taint NODE KEY=VALUE|KEY- ... --".
# Needs: clients
change=()
for argument in "$@"; do
  if [ "$argument" != -- ]; then
    change+=("$argument")
    continue
  fi
  kubectl_here --request-timeout 20s "${change[0]}" node "${change[1]}" --overwrite "${change[@]:2}" > /dev/null
  change=()
done
