# Prints "desired WORKLOAD COUNT" for each workload with replicas, and "ready WORKLOAD NODE NAMESPACE/POD" for each ready pod that is not
# terminating. WORKLOAD is NAMESPACE/KIND/NAME. Changes nothing.
# Needs: clients
template='{{range $item := .items}}{{if ne .kind "Pod"}}
  {{- if .spec.replicas}}desired {{.metadata.namespace}}/{{.kind}}/{{.metadata.name}} {{.spec.replicas}}{{"\n"}}{{end}}
{{- else if not .metadata.deletionTimestamp}}{{range .status.conditions}}{{if and (eq .type "Ready") (eq .status "True")}}
  {{- range $item.metadata.ownerReferences}}{{if .controller -}}
    ready {{$item.metadata.namespace}}/{{.kind}}/{{.name}} {{$item.spec.nodeName}} {{$item.metadata.namespace}}/{{$item.metadata.name}}{{"\n"}}
  {{- end}}{{end}}
{{- end}}{{end}}{{end}}{{end}}'
until found=$(kubectl_here --request-timeout 30s get replicasets.apps,statefulsets.apps,replicationcontrollers,pods -A -o "go-template=$template"); do
  [ $SECONDS -lt 30 ] || exit 75
  sleep 1
done
echo "$found"
