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
  - {apiGroups: [""], resources: [configmaps, secrets], verbs: [get, create, update]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [get, create, delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: mainstay:acme
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: "mainstay:acme"}
subjects:
  - {apiGroup: rbac.authorization.k8s.io, kind: User, name: "mainstay:acme"}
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
spec:
  ingressClassName: traefik
  tls: [{hosts: [{{ quote . }}], secretName: tls-{{ . }}}]
  rules:
    - host: {{ quote . }}
      http:
        paths:
          - {path: /.well-known/acme-challenge/, pathType: Prefix, backend: {service: {name: acme, port: {name: http}}}}
{{- end }}
