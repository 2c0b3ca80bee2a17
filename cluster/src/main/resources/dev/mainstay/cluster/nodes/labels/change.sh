# Changes labels, annotations and taints of nodes. Each change is "label|annotate|taint NODE KEY=VALUE|KEY- ... --", or
# "provider-id NODE ID --".
# Needs: clients
change=()
for argument in "$@"; do
  if [ "$argument" != -- ]; then
    change+=("$argument")
    continue
  fi
  if [ "${change[0]}" = provider-id ]; then
    quoted=$(sed 's/["\\]/\\&/g' <<< "${change[2]}")
    kubectl_here --request-timeout 20s patch node "${change[1]}" --type merge -p "{\"spec\": {\"providerID\": \"$quoted\"}}" > /dev/null ||
      # A cloud controller manager may have set its own ID since the plan was made. That ID is immutable.
      [ -n "$(kubectl_here --request-timeout 20s get node "${change[1]}" -o 'jsonpath={.spec.providerID}')" ]
  else
    kubectl_here --request-timeout 20s "${change[0]}" node "${change[1]}" --overwrite "${change[@]:2}" > /dev/null
  fi
  change=()
done
