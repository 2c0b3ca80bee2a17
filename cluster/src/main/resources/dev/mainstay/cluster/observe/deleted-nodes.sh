# Prints Nodes that somebody deleted, as they were last, NAME BASE64 a line: etcd keeps what was for five to ten minutes, until the
# apiserver has it forget. $@: their full names. Run on a master that is ready. Changes nothing.
# Needs: clients
existed() {
  local said
  said=$(etcdctl_here get "/registry/minions/$1" --keys-only --rev "$2" 2>&1) || [[ $said = *'required revision'* ]] || die "$said"
  [[ $said = *"/registry/minions/$1"* ]]
}
# the revision up to which it has forgotten; an apiserver of the last minutes has not said it yet
oldest=$(etcdctl_here get compact_rev_key --print-value-only)
oldest=${oldest:-0}
now=$(set -o pipefail; etcdctl_here get compact_rev_key -w json | sed 's/.*"revision":\([0-9]*\).*/\1/')
for name; do
  # who waits for this has half a minute
  [ $SECONDS -lt 20 ] || break
  # back in growing steps to a revision at which it was there, then on to the last one
  step=1 gone=$now there=$((now - 1))
  until [ $there -le "$oldest" ] || existed "$name" $there; do
    step=$((step * 2)) gone=$there there=$((there - step))
  done
  [ $there -gt "$oldest" ] || there=$((oldest + 1))
  while [ $((gone - there)) -gt 1 ]; do
    middle=$(((there + gone) / 2))
    if existed "$name" $middle; then there=$middle; else gone=$middle; fi
  done
  existed "$name" $there || continue
  nodes=$(kubectl_here --request-timeout 5s get --raw "/api/v1/nodes?resourceVersion=$there&resourceVersionMatch=Exact&fieldSelector=metadata.name%3D$name")
  echo "$name $(base64 -w0 <<< "$nodes")"
done
