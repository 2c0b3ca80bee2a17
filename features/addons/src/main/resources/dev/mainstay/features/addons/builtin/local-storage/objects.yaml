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
  annotations:
    storageclass.kubernetes.io/is-default-class: {{ quote .Values.defaultClass }}
    # The kubelet would create the directory of a hostPath volume, so a pod could start without its data.
    defaultVolumeType: local
provisioner: rancher.io/local-path
volumeBindingMode: WaitForFirstConsumer
reclaimPolicy: {{ .Values.reclaimPolicy }}
---
# A claim has no volume for a moment while it moves. An operator that saw it as Lost would give up its data. Pods wait all the same.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: mainstay-local-storage
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [persistentvolumeclaims/status]}]
  validations:
    - expression: >-
        object.status.?phase.orValue('') != 'Lost' || oldObject.status.?phase.orValue('') == 'Lost' ||
        (object.spec.?storageClassName.orValue('') != 'local-path' &&
        object.metadata.?annotations[?'volume.kubernetes.io/storage-provisioner'].orValue('') != 'rancher.io/local-path')
      message: Mainstay binds this claim to its data again. Run mainstay status if its pods keep waiting.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: mainstay-local-storage
spec: {policyName: mainstay-local-storage, validationActions: [Deny]}
---
# A node runs a backup command in a container as `kubectl exec` would. The policy also exists without backups, which may be turned on later.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: mainstay-backup-commands
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [persistentvolumeclaims, persistentvolumeclaims/status]}
      - {apiGroups: [storage.k8s.io], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [storageclasses]}
  matchConditions:
    - name: sets-a-command-or-its-container
      expression: >-
        ['mainstay.dev/backup-command', 'mainstay.dev/backup-container'].exists(key,
        object.metadata.?annotations[?key].orValue('') != (oldObject == null ? '' : oldObject.metadata.?annotations[?key].orValue('')) &&
        (object.metadata.?annotations[?key].orValue('') != '' || key.endsWith('container')))
  variables:
    - {name: scope, expression: "object.metadata[?'namespace'].orValue('')"}
  validations:
    # Controllers copy the annotations from the template of a workload, whose author chooses the commands of its pods anyway.
    - expression: >-
        authorizer.group('').resource('pods').subresource('exec').namespace(variables.scope).check('create').allowed() ||
        (oldObject == null && (authorizer.group('').resource('pods').namespace(variables.scope).check('create').allowed() ||
        request.userInfo.username == 'system:serviceaccount:kube-system:ephemeral-volume-controller'))
      reason: Forbidden
      message: A backup command runs inside a pod. To set it or its container, you need the permission to create pods/exec.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: mainstay-backup-commands
spec: {policyName: mainstay-backup-commands, validationActions: [Deny]}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: local-path-config
data:
  config.json: {{ dict "nodePathMap" (list (dict "node" "DEFAULT_PATH_FOR_NON_LISTED_NODES" "paths" (list .Values.path))) | toJson | quote }}
  # A pod may run as any user, and must be able to write to its volume. A full disk has no room to create .deleted later.
  setup: |
    set -e
    mkdir -p -m 777 "$VOL_DIR"
    mkdir -p -m 700 "${VOL_DIR%/*}/.deleted" "${VOL_DIR%/*}/.mainstay"
    echo "capacity $VOL_SIZE_BYTES" > "${VOL_DIR%/*}/.mainstay/${VOL_DIR##*/}"
  teardown: "@TEARDOWN@"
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
      # It reads the helper pod only when it starts, and would notice a new path only after a minute.
      annotations: {mainstay.dev/helper-image: {{ quote .Values.images.busybox }}, mainstay.dev/path: {{ quote .Values.path }}}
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
