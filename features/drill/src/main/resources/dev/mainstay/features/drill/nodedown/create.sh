# Creates the drill's objects in the new namespace $1. $2: the target node. $3: the node that measures. $4: "true" to add a StatefulSet.
# Prints the addresses of the API and of the Service, and the nodes that run CoreDNS, as JSON.
# Needs: clients test-pods
namespace=$1 target=$2 observer=$3
request() { kubectl_here --request-timeout 30s "$@"; }
image=$(sandbox_image)
taints=$(request get nodes "$target" "$observer" -o 'jsonpath={.items[*].spec.taints[*].key}')
tolerations=
for key in $taints; do
  case $key in
    failover.mainstay.dev/* | node.kubernetes.io/not-ready | node.kubernetes.io/unreachable | node.kubernetes.io/out-of-service)
      die "$target or $observer still has the taint $key from an earlier failure" ;;
  esac
  tolerations+="{key: '$key', operator: Exists}, "
done
# These fields meet the restricted Pod Security Standard.
common="serviceAccountName: drill, tolerations: [$tolerations],
  securityContext: {runAsNonRoot: true, runAsUser: 65535, seccompProfile: {type: RuntimeDefault}},
  containers: [{name: pause, image: '$image', imagePullPolicy: IfNotPresent,
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]"
# Prints an object. $1: its API version. $2: its kind. $3: its name. $4: its app label. $5: its other fields.
object() { printf -- '---\napiVersion: %s\nkind: %s\nmetadata: {name: %s, labels: {app: %s, mainstay.dev/drill: node-down}}\n%s\n' "$@"; }
selects() { echo "{matchFields: [{key: metadata.name, operator: In, values: ['$1']}]}"; }
# Prints a workload of kind $1, whose pod starts on the target and can move to the observer.
movable() {
  object apps/v1 "$1" "${1,,}" "${1,,}" "spec: {selector: {matchLabels: {app: ${1,,}}}, template: {
    metadata: {labels: {app: ${1,,}, mainstay.dev/drill: node-down}},
    spec: {$common, affinity: {nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [$(selects "$target"), $(selects "$observer")]},
      preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, preference: $(selects "$target")}]}}}}}"
}
{
  object v1 Namespace "$namespace" drill ''
  object v1 ServiceAccount drill drill ''
  object rbac.authorization.k8s.io/v1 Role drill drill "rules: [{apiGroups: [''], resources: [services], verbs: [get]}]"
  object rbac.authorization.k8s.io/v1 RoleBinding drill drill "roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: drill}
subjects: [{kind: ServiceAccount, name: drill, namespace: $namespace}]"
  object v1 Service web web 'spec: {selector: {app: web}, ports: [{port: 8080}]}'
  object v1 Pod probe probe "spec: {nodeName: '$observer', $common}"
  object v1 Pod web-observer web "spec: {nodeName: '$observer', $common}"
  object v1 Pod web-target web "spec: {nodeName: '$target', $common}"
  movable Deployment
  [ "$4" != true ] || movable StatefulSet
} | request -n "$namespace" create -f - > /dev/null
kubectl_here -n "$namespace" wait --for condition=Ready --timeout 2m pod/probe pod/web-observer pod/web-target > /dev/null ||
  die "the drill's pods did not start: $(request -n "$namespace" get events --field-selector type=Warning --no-headers | tail -n 3)"
api=$(request -n default get service kubernetes -o 'jsonpath={.spec.clusterIP}')
service=$(request -n "$namespace" get service web -o 'jsonpath={.spec.clusterIP}')
dns=$(request -n kube-system get endpointslices -l kubernetes.io/service-name=kube-dns \
  -o 'jsonpath={range .items[*].endpoints[?(@.conditions.ready==true)]}"{.nodeName}",{end}')
echo "{\"api\": \"$api\", \"service\": \"$service\", \"dnsNodes\": [${dns%,}]}"
