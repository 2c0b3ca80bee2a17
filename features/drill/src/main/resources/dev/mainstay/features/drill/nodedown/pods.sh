# Prints "NAMESPACE NAME NODE CONTROLLER_KIND CONTROLLER_NAME" for each running pod, except those of drills. A pod may have no controller.
# Needs: clients
kubectl_here --request-timeout 50s get pods -A --field-selector status.phase=Running -l '!mainstay.dev/drill' -o go-template='
{{- range .items}}{{if not .metadata.deletionTimestamp}}{{.metadata.namespace}} {{.metadata.name}} {{.spec.nodeName}}
{{- range .metadata.ownerReferences}}{{if .controller}} {{.kind}} {{.name}}{{end}}{{end}}{{"\n"}}{{end}}{{end}}'
