# Prints "desired WORKLOAD COUNT" for each workload with replicas, "down NODE" for each node that is not Ready, and "STATE WORKLOAD NODE
# NAMESPACE/POD" for each pod that has a controller and has not exited. WORKLOAD is NAMESPACE/KIND/NAME. STATE is "ready", "unschedulable",
# or "changing" for a pod that starts or terminates. Changes nothing.
# A drain polls this list, so it is filtered on the master: all pods of a large cluster are tens of megabytes.
# Needs: clients
# shellcheck disable=SC2016  # the variables belong to the template
template='{{range $item := .items}}{{if eq .kind "Node"}}
  {{- range .status.conditions}}{{if and (eq .type "Ready") (ne .status "True")}}down {{$item.metadata.name}}{{"\n"}}{{end}}{{end}}
{{- else if ne .kind "Pod"}}
  {{- with or .spec.replicas .spec.instances}}desired {{$item.metadata.namespace}}/{{$item.kind}}/{{$item.metadata.name}} {{.}}{{"\n"}}{{end}}
{{- else if not (eq .status.phase "Succeeded" "Failed")}}{{$state := "changing"}}
  {{- if not .metadata.deletionTimestamp}}{{range .status.conditions}}
    {{- if and (eq .type "Ready") (eq .status "True")}}{{$state = "ready"}}{{end}}
    {{- if and (eq .type "PodScheduled") (eq .status "False")}}{{$state = "unschedulable"}}{{end}}
  {{- end}}{{end}}
  {{- range .metadata.ownerReferences}}{{if .controller}}
    {{- $state}} {{$item.metadata.namespace}}/{{.kind}}/{{.name}} {{or $item.spec.nodeName "-"}}
    {{- " "}}{{$item.metadata.namespace}}/{{$item.metadata.name}}{{"\n"}}
  {{- end}}{{end}}
{{- end}}{{end}}'
kinds=nodes,replicasets.apps,statefulsets.apps,replicationcontrollers,pods
databases=clusters.postgresql.cnpg.io
until defined=$(kubectl_here --request-timeout 30s get customresourcedefinitions $databases --ignore-not-found -o name) &&
  found=$(kubectl_here --request-timeout 30s get "$kinds${defined:+,$databases}" -A -o "go-template=$template"); do
  [ $SECONDS -lt 30 ] || exit 75
  sleep 1
done
echo "$found"
