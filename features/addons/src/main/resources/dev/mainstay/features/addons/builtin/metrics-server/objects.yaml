{{- define "rules" -}}
- {apiGroups: [""], resources: [nodes/metrics], verbs: [get]}
- {apiGroups: [""], resources: [nodes, pods], verbs: [get, list, watch]}
{{- end }}
{{- $name := "metrics-server" }}
{{ include "account" $name }}
{{ include "role" (dict "root" . "kind" "ClusterRole" "name" "mainstay:metrics-server" "account" $name "rules" (include "rules" .)) }}
{{ include "binding" (dict "root" . "kind" "ClusterRole" "name" "mainstay:metrics-server:auth-delegator" "role" "system:auth-delegator" "account" $name) }}
{{ include "binding" (dict "root" . "kind" "Role" "name" "mainstay:metrics-server:auth-reader" "role" "extension-apiserver-authentication-reader" "account" $name) }}
{{ include "budget" (dict "root" . "name" $name) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: mainstay:metrics-reader
  labels: {rbac.authorization.k8s.io/aggregate-to-view: "true"}
rules:
  - {apiGroups: [metrics.k8s.io], resources: [nodes, pods], verbs: [get, list, watch]}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {mainstay.dev/verifies-kubelets: "true"}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app.kubernetes.io/name: {{ $name }}}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: {{ $name }}}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "placement" (dict "root" . "name" $name) | nindent 6 }}
      containers:
        - name: {{ $name }}
          image: {{ index .Values.images $name | quote }}
          args:
            - --secure-port=10250
            - --cert-dir=/tmp
            - --metric-resolution=15s
            - --kubelet-use-node-status-port
            - --kubelet-preferred-address-types=InternalIP,ExternalIP
            - --kubelet-certificate-authority=/var/run/secrets/kubernetes.io/serviceaccount/ca.crt
            {{- range .Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          ports: [{name: https, containerPort: 10250}]
          resources: {{ toJson .Values.resources }}
          volumeMounts: [{name: tmp, mountPath: /tmp}]
          {{- include "restricted" . | nindent 10 }}
          {{- include "probes" (dict "live" "{path: /livez, port: https, scheme: HTTPS}" "ready" "{path: /readyz, port: https, scheme: HTTPS}") | nindent 10 }}
      volumes: [{name: tmp, emptyDir: {}}]
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
spec:
  selector: {app.kubernetes.io/name: {{ $name }}}
  ports: [{name: https, port: 443, targetPort: https}]
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata:
  name: v1beta1.metrics.k8s.io
spec:
  group: metrics.k8s.io
  version: v1beta1
  groupPriorityMinimum: 100
  versionPriority: 100
  service: {name: {{ $name }}, namespace: {{ .Release.Namespace }}}
  # Each replica generates its own certificate when it starts.
  insecureSkipTLSVerify: true
