# Installs or upgrades a release. After the arguments of the prelude: the ID of its secret values, the field manager for its
# prerequisites, and whether it takes over existing objects.
# Needs: charts/helm step-lock
unpack_input "$1"
one_at_a_time
if [ -s "$work/prerequisites" ]; then
  kubectl_here --request-timeout 60s apply --server-side --force-conflicts --field-manager "$7" -f "$work/prerequisites" > /dev/null
fi
[ ! -s "$work/crds" ] || kubectl_here wait --for condition=Established --timeout 60s -f "$work/crds" > /dev/null
# An upgrade deletes the objects that are no longer in the chart, unless they have this annotation.
[ ! -s "$work/kept" ] || kubectl_here --request-timeout 60s annotate --overwrite -f "$work/kept" helm.sh/resource-policy=keep > /dev/null

# A release that has never been deployed is installed again, so that its install hooks run.
command=(upgrade --install --reset-values --history-max 10)
deployed=$(kubectl_here --request-timeout 30s -n "$namespace" get secrets -l "owner=helm,name=$release,status in (deployed,superseded)" --no-headers --ignore-not-found)
if [ -z "$deployed" ]; then
  command=(install --replace)
  existing=$(kubectl_here --request-timeout 30s get namespace "$namespace" -o name --ignore-not-found)
  [ -n "$existing" ] || kubectl_here --request-timeout 30s create namespace "$namespace" --field-manager "$7" > /dev/null
fi
for values in "$work"/values-*; do command+=(--values "$values"); done
helm_here "${command[@]}" "$release" "$work/chart.tgz" --skip-crds --server-side=true --force-conflicts --wait-for-jobs "--take-ownership=$8" \
  --labels "mainstay.dev/addon=true,mainstay.dev/secret-values=$6"
mark_finished
