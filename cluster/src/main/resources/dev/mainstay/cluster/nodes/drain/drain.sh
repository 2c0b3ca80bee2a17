# Empties a node, as PodDisruptionBudgets allow. $1: its full name. $2: seconds that it may take. Exit status 76 and the
# pods that stay, one a line, where they do not go in time. Standard output then has "pod NAMESPACE NAME FINALIZER..." for
# each of them, with the finalizers that block its deletion.
# Needs: clients nodes/drain/mark
node=$1 patience=$2
mark_as_drained "$node"
mkdir -p /var/lib/mainstay/log
log=$(mktemp /var/lib/mainstay/log/drain.XXXXXX)
trap 'rm -f "$log"' EXIT
# nobody ends the pods of a kubelet that is not there: what was told to go is not waited for
ready=$(kubectl_here --request-timeout 20s get node "$node" -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}')
leave=
[ "$ready" = True ] || leave=--skip-wait-for-delete-timeout=1
# kubeadm gives CoreDNS no budget: all of its pods could go at once, and DNS with them. Beside one of its owner's a second would let
# none go
ours=mainstay.dev/budget
budgets=$(kubectl_here --request-timeout 20s -n kube-system get poddisruptionbudgets -l "!$ours" -o 'jsonpath=selectors {.items[*].spec.selector}' 2> /dev/null) || budgets=
case $budgets in
  '') ;;
  *kube-dns* | *'{}'* | *'"key":"k8s-app"'*) kubectl_here --request-timeout 20s -n kube-system delete poddisruptionbudgets -l $ours > /dev/null 2>&1 || true ;;
  *)
    kubectl_here --request-timeout 20s create -f - > /dev/null 2>&1 << 'EOF' || true
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: coredns, namespace: kube-system, labels: {mainstay.dev/budget: coredns}}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector: {matchLabels: {k8s-app: kube-dns}}
EOF
    ;;
esac
kubectl_here drain "$node" $leave --ignore-daemonsets --delete-emptydir-data --timeout "${patience}s" > "$log" 2>&1 && exit 0
# as long as there is one kubectl takes none away, and waits for none
lone=$(sed -n 's/.*declare no controller[^:]*: \([^;]*\).*/\1/p' "$log" | tail -n 1)
if [ -n "$lone" ]; then
  first=${lone%%,*}
  kubectl_here -n "${first%/*}" wait --for delete "pod/${first#*/}" --timeout "${patience}s" > /dev/null 2>&1 || true
  die "    these pods have no controller to recreate them, so you must delete them yourself: $lone" 76
fi
# The kubelet sets the grace period to 0 when the containers have stopped. From then on, only finalizers keep the pod.
# shellcheck disable=SC2016  # the variables belong to the template
template='{{range .items}}{{$own := true}}{{$phase := .status.phase}}{{with .metadata}}
  {{- range .ownerReferences}}{{if eq .kind "DaemonSet" "Node"}}{{$own = false}}{{end}}{{end}}
  {{- if $own}}    {{.namespace}}/{{.name}} is {{$phase}}{{if .deletionTimestamp}} and terminating{{end}}
    {{- "\n"}}pod {{.namespace}} {{.name}}
    {{- if .deletionTimestamp}}{{if not .deletionGracePeriodSeconds}}{{range .finalizers}} {{.}}{{end}}{{end}}{{end}}
    {{- "\n"}}
  {{- end}}
{{- end}}{{end}}'
left=$(kubectl_here --request-timeout 20s get pods -A --field-selector "spec.nodeName=$node" \
  -o "go-template=$template" 2> /dev/null) || left=
[ -n "$left" ] || die "$(tail -n 5 "$log")" 75
# kubectl says again and again what holds a pod: once is enough
sed -n 's|^error when evicting pods/"\([^"]*\)" -n "\([^"]*\)".*: \(.*\)$|    \2/\1: \3|p' "$log" | sort -u >&2
grep -o 'cannot delete.*' "$log" | tail -n 1 | sed 's/^\(cannot delete \)*/    cannot delete /' >&2
grep -v '^pod ' <<< "$left" >&2
grep '^pod ' <<< "$left"
exit 76
