{{- define "cluster-rules" -}}
- {apiGroups: [""], resources: [nodes, persistentvolumeclaims], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [persistentvolumes], verbs: [get, list, watch, create, update, patch, delete]}
- {apiGroups: [""], resources: [events], verbs: [create, patch]}
- {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [get, list, watch]}
# It removes the selected node from a claim that it cannot provision there.
- {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [update]}
{{- end }}
{{- define "rules" -}}
- {apiGroups: [""], resources: [pods], verbs: [get, list, watch, create, update, patch, delete]}
- {apiGroups: [""], resources: [configmaps, pods/log], verbs: [get, list, watch]}
{{- end }}
{{- $name := "local-path-provisioner" }}
{{ include "account" $name }}
{{ include "role" (dict "root" . "kind" "ClusterRole" "name" "mainstay:local-storage" "account" $name "rules" (include "cluster-rules" .)) }}
{{ include "role" (dict "root" . "kind" "Role" "name" $name "account" $name "rules" (include "rules" .)) }}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: local-path
  annotations: {storageclass.kubernetes.io/is-default-class: {{ quote .Values.defaultClass }}}
provisioner: rancher.io/local-path
volumeBindingMode: WaitForFirstConsumer
reclaimPolicy: {{ .Values.reclaimPolicy }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: local-path-config
data:
  config.json: {{ dict "nodePathMap" (list (dict "node" "DEFAULT_PATH_FOR_NON_LISTED_NODES" "paths" (list .Values.path))) | toJson | quote }}
  # A pod may run as any user, and must be able to write to its volume.
  setup: |
    mkdir -p -m 777 "$VOL_DIR"
  teardown: |
    rm -rf "${VOL_DIR:?}"
  helperPod.yaml: |
    apiVersion: v1
    kind: Pod
    metadata: {name: helper}
    spec:
      priorityClassName: system-node-critical
      tolerations: [{operator: Exists}]
      containers: [{name: helper, image: {{ quote .Values.images.busybox }}, imagePullPolicy: IfNotPresent}]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
spec:
  replicas: 1
  selector: {matchLabels: {app.kubernetes.io/name: {{ $name }}}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: {{ $name }}}
      # It reads the helper pod only when it starts.
      annotations: {mainstay.dev/helper-image: {{ quote .Values.images.busybox }}}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "placement" (dict "root" . "name" $name) | nindent 6 }}
      containers:
        - name: {{ $name }}
          image: {{ index .Values.images $name | quote }}
          command: [local-path-provisioner, start, --config=/etc/config/config.json, --namespace={{ .Release.Namespace }}, --service-account-name={{ $name }}]
          env: [{name: CONFIG_MOUNT_PATH, value: /etc/config/}]
          resources: {{ toJson .Values.resources }}
          volumeMounts: [{name: config, mountPath: /etc/config}]
          {{- include "restricted" . | nindent 10 }}
          {{- include "probes" (dict "live" "{path: /health, port: 8080}" "ready" "{path: /ready, port: 8080}") | nindent 10 }}
      volumes: [{name: config, configMap: {name: local-path-config}}]
