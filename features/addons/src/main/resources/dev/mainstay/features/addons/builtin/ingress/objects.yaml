{{- define "rules" -}}
- {apiGroups: [""], resources: [services, secrets, configmaps, nodes, namespaces], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [pods], verbs: [get]}
- {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
- {apiGroups: [networking.k8s.io], resources: [ingresses, ingressclasses], verbs: [get, list, watch]}
- {apiGroups: [networking.k8s.io], resources: [ingresses/status], verbs: [update]}
- {apiGroups: [traefik.io, gateway.networking.k8s.io], resources: ["*"], verbs: [get, list, watch]}
- {apiGroups: [gateway.networking.k8s.io], resources: ["*/status"], verbs: [update]}
{{- end }}
{{- $name := "traefik" }}
{{ include "account" $name }}
{{ include "role" (dict "root" . "kind" "ClusterRole" "name" "mainstay:traefik" "account" $name "rules" (include "rules" .)) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "mainstay:routes-edit"
  labels: {rbac.authorization.k8s.io/aggregate-to-edit: "true"}
rules:
- {apiGroups: [gateway.networking.k8s.io], resources: [httproutes, grpcroutes], verbs: [create, update, patch, delete, deletecollection]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "mainstay:routes-view"
  labels: {rbac.authorization.k8s.io/aggregate-to-view: "true"}
rules:
- {apiGroups: [gateway.networking.k8s.io], resources: [httproutes, grpcroutes], verbs: [get, list, watch]}
{{- /* Traefik does not start with an unknown flag, or if this one contradicts its deprecated predecessor. */}}
{{- $version := regexFind ":v[0-9]+[.][0-9]+[.][0-9]+" (index .Values.images $name) | trimPrefix ":" | default "0.0.0" }}
{{- $deletesAliases := and (semverCompare ">=3.7.12" $version) (not (join " " .Values.extraArgs | lower | contains "underscoreheadersstrategy")) }}
{{- $exposed := .Values.exposed }}
{{- $balancer := ($exposed).balancer }}
{{- if not $exposed }}
{{ include "budget" (dict "root" . "name" $name) }}
{{- else if or .Values.replicas .Values.nodeSelector }}
{{- fail "with `expose`, Traefik runs on each selected node: remove the values replicas and nodeSelector, and use addons.ingress.nodeSelector" }}
{{- end }}
---
apiVersion: apps/v1
kind: {{ if $exposed }}DaemonSet{{ else }}Deployment{{ end }}
metadata:
  name: {{ $name }}
spec:
  {{- if $exposed }}
  # A load balancer must see that one node is healthy before the next one restarts.
  minReadySeconds: {{ if $balancer }}10{{ else }}0{{ end }}
  # One node takes half a minute, and the timeout of the add-on must suffice for a cluster of any size.
  updateStrategy: {rollingUpdate: {maxUnavailable: 25%}}
  {{- else }}
  replicas: {{ .Values.replicas }}
  strategy: {rollingUpdate: {maxUnavailable: 0, maxSurge: 1}}
  {{- end }}
  selector: {matchLabels: {app.kubernetes.io/name: {{ $name }}}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: {{ $name }}}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "placement" (dict "root" . "name" $name) | nindent 6 }}
      {{- with $exposed }}
      nodeSelector: {{ toJson .nodeSelector }}
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms: [{matchExpressions: [{key: {{ .leaving }}, operator: DoesNotExist}]}]
      {{- end }}
      # A Gateway's listener must have the port of an entry point, so Traefik listens on 80 and 443 itself.
      securityContext:
        sysctls: [{name: net.ipv4.ip_unprivileged_port_start, value: "0"}]
      containers:
        - name: {{ $name }}
          image: {{ index .Values.images $name | quote }}
          args:
            - --entryPoints.web.address=:80
            - --entryPoints.websecure.address=:443
            - --entryPoints.websecure.http.tls=true
            {{- range list "web" "websecure" }}
            - --entryPoints.{{ . }}.asDefault=true
            # MetalLB and kube-proxy use a terminating pod until it has failed three readiness probes. It must keep serving for longer than that.
            - --entryPoints.{{ . }}.transport.lifeCycle.requestAcceptGraceTimeout={{ if $balancer }}15s{{ else }}10s{{ end }}
            # This limits a whole request, including its body. The default of one minute cuts off slow uploads.
            - --entryPoints.{{ . }}.transport.respondingTimeouts.readTimeout=1h
            {{- if $deletesAliases }}
            # Many applications cannot tell a client's X_Forwarded_For from Traefik's X-Forwarded-For.
            - --entryPoints.{{ . }}.http.aliasHeadersStrategy=delete
            {{- end }}
            {{- end }}
            {{- if $balancer }}
            # A load balancer may also send the header with its health checks.
            {{- range list "web" "websecure" "traefik" }}
            - --entryPoints.{{ . }}.proxyProtocol.trustedIPs={{ join "," $balancer.sources }}
            {{- end }}
            {{- end }}
            - --entryPoints.traefik.address=:8080
            - --ping=true
            - --global.checkNewVersion=false
            - --global.sendAnonymousUsage=false
            - --providers.providersThrottleDuration=200ms
            {{- if $balancer }}
            - --providers.kubernetesIngress.ingressEndpoint.ip={{ $balancer.address }}
            - --providers.kubernetesGateway.statusAddress.ip={{ $balancer.address }}
            {{- else }}
            - --providers.kubernetesIngress.ingressEndpoint.publishedService={{ .Release.Namespace }}/{{ $name }}
            - --providers.kubernetesGateway.statusAddress.service.namespace={{ .Release.Namespace }}
            - --providers.kubernetesGateway.statusAddress.service.name={{ $name }}
            {{- end }}
            # Otherwise, an Ingress without endpoints disappears, and another route gets its requests.
            - --providers.kubernetesIngress.allowEmptyServices=true
            - --providers.kubernetesCRD=true
            {{- if .Values.acme }}
            # A starting Traefik may read the users' routes before the redirects. It disables a route until its middleware exists.
            - --entryPoints.web.http.middlewares={{ .Release.Namespace }}-await-redirects@kubernetescrd
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          ports:
            - {name: web, containerPort: 80{{ if $exposed }}, hostPort: 80{{ end }}}
            - {name: websecure, containerPort: 443{{ if $exposed }}, hostPort: 443{{ end }}}
            {{- with $balancer }}
            - {name: health, containerPort: 8080, hostPort: {{ .healthPort }}}
            {{- end }}
          resources: {{ toJson .Values.resources }}
          volumeMounts: [{name: tmp, mountPath: /tmp}]
          # Traefik stops watching endpoints at SIGTERM. In a drain, it must first see that the node's other pods were evicted.
          lifecycle: {preStop: {sleep: {seconds: 3}}}
          {{- include "restricted" . | nindent 10 }}
          {{- include "probes" (dict "live" "{path: /ping, port: 8080}" "ready" "{path: /ping, port: 8080}" "readyPeriod" 1) | nindent 10 }}
      volumes: [{name: tmp, emptyDir: {}}]
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  {{- with .Values.service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- if ne .Values.service.type "ClusterIP" }}
  externalTrafficPolicy: {{ .Values.service.externalTrafficPolicy }}
  {{- end }}
  {{- with .Values.service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  selector: {app.kubernetes.io/name: {{ $name }}}
  ports: [{name: web, port: 80, targetPort: web}, {name: websecure, port: 443, targetPort: websecure}]
---
# It does nothing. It also exists without `https`, because the old pods need it while that key is removed.
apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata:
  name: await-redirects
spec:
  chain: {}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: {{ $name }}
  annotations: {ingressclass.kubernetes.io/is-default-class: {{ quote .Values.defaultClass }}}
spec:
  controller: traefik.io/ingress-controller
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: {{ $name }}
spec:
  controllerName: traefik.io/gateway-controller
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: {{ $name }}
spec:
  gatewayClassName: {{ $name }}
  listeners:
    - {name: web, protocol: HTTP, port: 80, allowedRoutes: {namespaces: {from: All}}}
    # Each domain has its own listener, so that a missing certificate affects no other domain.
    {{- range (.Values.acme).domains }}
    - name: {{ quote . }}
      protocol: HTTPS
      port: 443
      hostname: {{ quote . }}
      tls: {certificateRefs: [{name: tls-{{ . }}}]}
      {{- with get $.Values.reserved . }}
      allowedRoutes:
        namespaces:
          from: Selector
          selector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: {{ toJson . }}}]}
      {{- else }}
      allowedRoutes: {namespaces: {from: All}}
      {{- end }}
    {{- end }}
