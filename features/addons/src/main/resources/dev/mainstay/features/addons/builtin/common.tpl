{{/* A ClusterRole or Role, and its binding to a ServiceAccount in the release's namespace. Arguments: root, kind, name, account, rules. */}}
{{- define "role" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ .kind }}
metadata:
  name: {{ .name }}
rules:
  {{- .rules | nindent 2 }}
{{ include "binding" (dict "root" .root "kind" .kind "name" .name "role" .name "account" .account) }}
{{- end }}

{{/* The binding of a role. Arguments: root, kind, name, role, account. */}}
{{- define "binding" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ .kind }}Binding
metadata:
  name: {{ .name }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ .kind }}, name: {{ .role | quote }}}
subjects:
  - {kind: ServiceAccount, name: {{ .account }}, namespace: {{ .root.Release.Namespace }}}
{{- end }}

{{- define "account" }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ . }}
{{- end }}

{{/* The fields of a Deployment's pod that decide where it runs. Arguments: root, name. */}}
{{- define "placement" -}}
priorityClassName: system-cluster-critical
{{- with .root.Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .root.Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- if gt (int .root.Values.replicas) 1 }}
# Each of two replicas waits for its own node, so that they are still apart after a rolling upgrade of the nodes.
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: {{ if eq (int .root.Values.replicas) 2 }}DoNotSchedule{{ else }}ScheduleAnyway{{ end }}
    labelSelector: {matchLabels: {app.kubernetes.io/name: {{ .name }}}}
    matchLabelKeys: [pod-template-hash]
{{- end }}
{{- end }}

{{/* Keeps one replica running during drains. Arguments: root, name. */}}
{{- define "budget" }}
{{- if gt (int .root.Values.replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .name }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector: {matchLabels: {app.kubernetes.io/name: {{ .name }}}}
{{- end }}
{{- end }}

{{/* A container's security context that meets the restricted Pod Security Standard. */}}
{{- define "restricted" -}}
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{/* Probes that notice a start within a second. Arguments: live and ready, each an httpGet action, and optionally readyPeriod in seconds. */}}
{{- define "probes" -}}
startupProbe: {httpGet: {{ .live }}, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 180}
livenessProbe: {httpGet: {{ .live }}, periodSeconds: 20, timeoutSeconds: 10}
readinessProbe: {httpGet: {{ .ready }}, periodSeconds: {{ .readyPeriod | default 5 }}, timeoutSeconds: 5}
{{- end }}
