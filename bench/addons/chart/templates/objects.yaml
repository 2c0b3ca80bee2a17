{{- range until 9 }}
{{- $name := printf "part-%d" . }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ $name }}}
spec:
  replicas: 0
  selector: {matchLabels: {app: {{ $name }}}}
  template:
    metadata: {labels: {app: {{ $name }}}}
    spec:
      # The API server omits this default, as it does for many public charts.
      hostNetwork: false
      serviceAccountName: {{ $name }}
      containers:
        - name: app
          image: example.test/app:1
          envFrom: [{configMapRef: {name: {{ $name }}}}, {secretRef: {name: {{ $name }}}}]
          resources: {requests: {cpu: 100m, memory: 64Mi}}
          readinessProbe: {httpGet: {port: 80}}
---
{apiVersion: v1, kind: Service, metadata: {name: {{ $name }}}, spec: {selector: {app: {{ $name }}}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: {{ $name }}}, data: {SETTINGS: {{ randAlpha 1000 }}}}
---
{apiVersion: v1, kind: Secret, metadata: {name: {{ $name }}}, stringData: {PASSWORD: {{ randAlpha 20 }}}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: {{ $name }}}}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: {{ $name }}}, rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: {{ $name }}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects: [{kind: ServiceAccount, name: {{ $name }}}]
{{- end }}
