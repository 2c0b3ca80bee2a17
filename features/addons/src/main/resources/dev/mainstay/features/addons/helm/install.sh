# Installs or upgrades a release from objects that are already rendered. After the arguments of the prelude: the ID of its secret values,
# "install" or "upgrade", whether it takes over existing objects, and whether it uses server-side apply.
# Needs: addons/helm/helm step-lock
unpack_input "$1"
one_at_a_time
# The control machine has not checked the values of this chart against its schema.
if [ -e "$work/unchecked.tgz" ] && ! run_helm template "$work/unchecked.tgz" --values "$work/values"; then
  ! grep -q "specifications of the schema" "$work/errors" || die "$(cat "$work/errors")"
fi

# The objects are in a subchart, because Helm does not store subcharts in the release's Secret, which is limited to 1 MiB.
objects=$work/chart/charts/mainstay-objects
mkdir -p "$objects/templates"
mv "$work/Chart.yaml" "$work/values.yaml" "$work/chart"
echo '{apiVersion: v2, name: mainstay-objects, version: 0.0.0}' > "$objects/Chart.yaml"
mv "$work/objects" "$objects/templates/objects.yaml"

command=(upgrade --reset-values --history-max 10)
[ "$7" = upgrade ] || command=(install --replace)
helm_here "${command[@]}" "$release" "$work/chart" --values "$work/values" "--take-ownership=$8" "--server-side=$9" "--force-conflicts=$9" \
  --disable-openapi-validation --wait-for-jobs --labels "mainstay.dev/addon=true,mainstay.dev/secret-values=$6"
secret=$(kubectl_here --request-timeout 30s -n "$namespace" get secrets -l "owner=helm,name=$release,status=deployed" -o name | tail -n 1)
kubectl_here --request-timeout 30s -n "$namespace" patch "$secret" --type merge --patch-file "$work/finished" > /dev/null
