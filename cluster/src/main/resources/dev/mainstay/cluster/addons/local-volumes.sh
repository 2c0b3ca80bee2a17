# Prints "NODE VOLUME" for each PersistentVolume that is a directory or a disk of one node. VOLUME is its claim, if it has one.
# Needs: clients
kubectl_here --request-timeout 20s get persistentvolumes -o go-template='{{range $volume := .items}}{{if and (or .spec.hostPath .spec.local) .spec.nodeAffinity}}
{{- range .spec.nodeAffinity.required.nodeSelectorTerms}}{{range $kind, $rules := .}}{{range $rules}}{{range .values}}{{.}} {{with $volume.spec.claimRef}}{{.namespace}}/{{.name}}{{else}}{{$volume.metadata.name}}{{end}}
{{end}}{{end}}{{end}}{{end}}{{end}}{{end}}'
