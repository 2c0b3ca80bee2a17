{{- $secrets := list "acme-account" }}
{{- range .Values.acme.domains }}
{{- $secrets = append $secrets (print "tls-" .) }}
{{- end }}
---
# The agent on the masters reads its settings here, so it orders nothing before the routes exist.
apiVersion: v1
kind: ConfigMap
metadata:
  name: acme
data:
  settings: {{ toJson .Values.acme | quote }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: mainstay:acme
rules:
  - {apiGroups: [""], resources: [configmaps], resourceNames: [acme], verbs: [get]}
  - {apiGroups: [""], resources: [configmaps], resourceNames: [acme-state], verbs: [get, update]}
  - {apiGroups: [""], resources: [secrets], resourceNames: {{ toJson $secrets }}, verbs: [get, update]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], resourceNames: [acme], verbs: [get, delete]}
  - {apiGroups: [""], resources: [configmaps, secrets], verbs: [create]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: mainstay:acme
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: "mainstay:acme"}
subjects:
  - {apiGroup: rbac.authorization.k8s.io, kind: User, name: "mainstay:acme"}
---
# A role cannot limit what is created. Kubernetes would fill a Secret of another type with a token of Traefik, which reads all Secrets.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: mainstay-acme
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ .Release.Namespace }}}}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps, secrets]}
      - {apiGroups: [discovery.k8s.io], apiVersions: [v1], operations: [CREATE], resources: [endpointslices]}
  matchConditions: [{name: agent, expression: "request.userInfo.username == 'mainstay:acme'"}]
  validations:
    - expression: >-
        request.kind.kind == 'Secret' ? request.name in {{ toJson $secrets }} && object.type in ['Opaque', 'kubernetes.io/tls'] :
        request.kind.kind == 'ConfigMap' ? request.name == 'acme-state' :
        request.name == 'acme' && object.metadata.labels['kubernetes.io/service-name'] == 'acme'
      message: The agent for certificates may create only its own objects.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: mainstay-acme
spec: {policyName: mainstay-acme, validationActions: [Deny]}
---
# During an order, the agent makes its master the only endpoint.
apiVersion: v1
kind: Service
metadata:
  name: acme
spec:
  ports: [{name: http, port: 80}]
{{- range .Values.acme.domains }}
---
# Traefik also presents this certificate for every other Ingress with the same host.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: acme-{{ . }}
  # This is the highest priority that Traefik accepts.
  annotations: {traefik.ingress.kubernetes.io/router.priority: "9223372036854774807"}
spec:
  ingressClassName: traefik
  tls: [{hosts: [{{ quote . }}], secretName: tls-{{ . }}}]
  rules:
    - host: {{ quote . }}
      http:
        paths:
          - {path: /.well-known/acme-challenge/, pathType: Prefix, backend: {service: {name: acme, port: {name: http}}}}
{{- end }}
