{{- define "read-configuration" -}}
- {apiGroups: [metallb.io], resources: ["*"], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [secrets, configmaps, pods], verbs: [get, list, watch]}
{{- end }}
{{- define "controller-rules" -}}
{{ include "read-configuration" . }}
- {apiGroups: [metallb.io], resources: [ipaddresspools/status], verbs: [update]}
# It generates the key with which the speakers authenticate each other.
- {apiGroups: [""], resources: [secrets], verbs: [create]}
- {apiGroups: [apps], resources: [deployments], resourceNames: [controller], verbs: [get]}
{{- end }}
{{- define "speaker-rules" -}}
{{ include "read-configuration" . }}
- {apiGroups: [metallb.io], resources: [servicebgpstatuses, servicebgpstatuses/status], verbs: ["*"]}
{{- end }}
{{- define "watch-services" -}}
- {apiGroups: [""], resources: [services, nodes, namespaces], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [events], verbs: [create, patch]}
- {apiGroups: [metallb.io], resources: [configurationstates, configurationstates/status], verbs: ["*"]}
{{- end }}
{{- define "controller-cluster-rules" -}}
{{ include "watch-services" . }}
- {apiGroups: [""], resources: [services/status], verbs: [update]}
{{- end }}
{{- define "speaker-cluster-rules" -}}
{{ include "watch-services" . }}
- {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [get, list, watch]}
- {apiGroups: [metallb.io], resources: [servicel2statuses, servicel2statuses/status], verbs: ["*"]}
{{- end }}
{{- range $name := list "controller" "speaker" }}
{{ include "account" $name }}
{{ include "role" (dict "root" $ "kind" "Role" "name" $name "account" $name "rules" (include (print $name "-rules") $)) }}
{{ include "role" (dict "root" $ "kind" "ClusterRole" "name" (print "mainstay:metallb-" $name) "account" $name "rules" (include (print $name "-cluster-rules") $)) }}
{{- end }}
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: default
spec:
  addresses: {{ toJson .Values.addresses }}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata:
  name: default
spec:
  ipAddressPools: [default]
  {{- with .Values.interfaces }}
  interfaces: {{ toJson . }}
  {{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: metallb-excludel2
data:
  excludel2.yaml: |
    announcedInterfacesToExclude: ["^lo$", "^(cni|flannel|veth|cali|tunl|lxc|cilium|kube-ipvs|docker|dummy|virbr|nodelocaldns)"]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: controller
spec:
  replicas: 1
  # Two controllers could assign one address twice.
  strategy: {type: Recreate}
  selector: {matchLabels: {app.kubernetes.io/name: metallb-controller}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: metallb-controller}
    spec:
      serviceAccountName: controller
      terminationGracePeriodSeconds: 2
      {{- include "placement" (dict "root" . "name" "metallb-controller") | nindent 6 }}
      containers:
        - name: controller
          image: {{ quote .Values.images.controller }}
          # Without the webhook, the address pool can be changed while the controller is down.
          args: [--webhook-mode=disabled, --ml-secret-name=memberlist, --deployment=controller, --namespace={{ .Release.Namespace }}]
          env: [{name: METALLB_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
          resources: {{ toJson .Values.resources }}
          {{- include "restricted" . | nindent 10 }}
          {{- include "probes" (dict "live" "{path: /healthz, port: 17472}" "ready" "{path: /readyz, port: 17472}") | nindent 10 }}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: speaker
spec:
  selector: {matchLabels: {app.kubernetes.io/name: metallb-speaker}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: metallb-speaker}
    spec:
      serviceAccountName: speaker
      hostNetwork: true
      priorityClassName: system-node-critical
      terminationGracePeriodSeconds: 2
      tolerations: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]
      containers:
        - name: speaker
          image: {{ quote .Values.images.speaker }}
          args:
            - --namespace={{ .Release.Namespace }}
            - --ml-labels=app.kubernetes.io/name=metallb-speaker
            - --ml-secret-key-path=/etc/memberlist
            # kubeadm labels masters so that load balancers skip them, but they may be the only nodes.
            - --ignore-exclude-lb
          env:
            - {name: METALLB_NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: METALLB_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: METALLB_ML_BIND_ADDR, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            # The local proxy avoids a failed master within a second, unlike the kubernetes Service.
            - {name: KUBERNETES_SERVICE_HOST, value: {{ quote .Values.endpoint.host }}}
            - {name: KUBERNETES_SERVICE_PORT, value: {{ quote .Values.endpoint.port }}}
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL], add: [NET_RAW]}
          volumeMounts:
            - {name: memberlist, mountPath: /etc/memberlist, readOnly: true}
            - {name: interfaces, mountPath: /etc/metallb, readOnly: true}
          {{- include "probes" (dict "live" "{host: 127.0.0.1, path: /healthz, port: 17472}" "ready" "{host: 127.0.0.1, path: /readyz, port: 17472}") | nindent 10 }}
      volumes:
        - {name: memberlist, secret: {secretName: memberlist}}
        - {name: interfaces, configMap: {name: metallb-excludel2}}
