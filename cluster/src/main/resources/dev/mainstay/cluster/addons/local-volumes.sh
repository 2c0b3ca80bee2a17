# Prints "NODE VOLUME" for each PersistentVolume that is a directory or a disk of one node. VOLUME is its claim, if it has one.
# A CSI volume counts if its affinity has a single value. That value can also be a zone.
# Needs: clients
kubectl_here --request-timeout 20s get persistentvolumes -o go-template='{{range $volume := .items}}{{with .spec.nodeAffinity}}{{$terms := .required.nodeSelectorTerms}}
{{- range $terms}}{{range $kind, $rules := .}}{{range $rule := $rules}}{{range .values}}
{{- if or $volume.spec.hostPath $volume.spec.local (and (eq (len $terms) 1) (eq (len $rule.values) 1))}}
{{- .}} {{with $volume.spec.claimRef}}{{.namespace}}/{{.name}}{{else}}{{$volume.metadata.name}}{{end}}
{{end}}{{end}}{{end}}{{end}}{{end}}{{end}}{{end}}'
