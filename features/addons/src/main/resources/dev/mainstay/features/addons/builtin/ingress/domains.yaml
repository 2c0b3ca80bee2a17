{{- with .Values.redirected }}
---
apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata:
  name: redirect-to-https
spec:
  redirectScheme: {scheme: https, permanent: true}
---
apiVersion: traefik.io/v1alpha1
kind: IngressRoute
metadata:
  name: redirect-to-https
spec:
  entryPoints: [web]
  routes:
    {{- range . }}
    # Traefik keeps this header only from a proxy that it trusts, and that has already terminated TLS.
    - match: Host(`{{ . }}`) && !HeaderRegexp(`X-Forwarded-Proto`, `(?i)^(https|wss)$`)
      kind: Rule
      # This is below the challenges and above all other routes. It is exact as a floating-point number.
      priority: 1000000000000000
      middlewares: [{name: redirect-to-https}]
      services: [{kind: TraefikService, name: noop@internal}]
    {{- end }}
{{- end }}
---
# Traefik merges the routes of all namespaces, so only the API server can keep them apart.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: mainstay-domains
spec:
  matchConstraints:
    namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [{{ .Release.Namespace }}]}]}
    resourceRules:
      - {apiGroups: [networking.k8s.io], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [ingresses]}
      - {apiGroups: [gateway.networking.k8s.io], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [httproutes, grpcroutes]}
      - {apiGroups: [traefik.io], apiVersions: [v1alpha1], operations: [CREATE, UPDATE], resources: [ingressroutes]}
  matchConditions:
    # An older route must still be able to lose its finalizers.
    - name: changes-routing
      expression: >-
        oldObject == null || object.spec != oldObject.spec ||
        object.metadata.?annotations.orValue({}) != oldObject.metadata.?annotations.orValue({})
    - name: served-by-traefik
      expression: >-
        object.spec.?ingressClassName.orValue(object.metadata.?annotations[?'kubernetes.io/ingress.class'].orValue('')) in ['', 'traefik'] ||
        request.kind.kind in ['HTTPRoute', 'GRPCRoute']
  variables:
    - name: annotations
      expression: object.metadata.?annotations.orValue({})
    # An empty name matches every host. So does a path matcher with a rule of its own, which older versions of Traefik accept.
    - name: hosts
      expression: >-
        request.kind.kind == 'IngressRoute' ? [] :
        request.kind.kind == 'Ingress' ? (
          size(object.spec.?rules.orValue([])) == 0 || variables.annotations.exists(key,
            key.lowerAscii() == 'traefik.ingress.kubernetes.io/router.pathmatcher' && !variables.annotations[key].matches('^Path[A-Za-z]*$'))
          ? [''] : object.spec.rules.map(rule, rule.?host.orValue(''))) :
        size(object.spec.?hostnames.orValue([])) > 0 ? object.spec.hostnames :
        object.spec.?parentRefs.orValue([]).exists(parent, parent.name == 'traefik' && parent.?namespace.orValue('') == '{{ .Release.Namespace }}') ? [''] : []
  validations:
    - expression: >-
        object.spec.?routes.orValue([]).all(route, route.?priority.orValue(0) < 1000000000000000) && variables.annotations.all(key,
          key.lowerAscii() != 'traefik.ingress.kubernetes.io/router.priority' || variables.annotations[key].matches('^[-+]?[0-9]{1,15}$'))
      message: Higher priorities are reserved for the redirect to HTTPS and for ACME challenges. Use a number with at most 15 digits.
    {{- range $domain, $namespaces := .Values.reserved }}
    # The wildcard of an Ingress matches one label, and that of the Gateway API matches several.
    - expression: >-
        request.namespace in {{ toJson $namespaces }} || !variables.hosts.exists(host,
          host in ['', '{{ $domain }}', '*.{{ splitList "." $domain | rest | join "." }}'] ||
          (request.kind.kind != 'Ingress' && host.startsWith('*.') && '{{ $domain }}'.endsWith(host.substring(1))))
      message: >-
        This route would serve {{ $domain }}, which the cluster file reserves for other namespaces.
        Give it host names that do not match that domain, or add its namespace to the domain in addons.ingress.https.domains.
    {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: mainstay-domains
spec: {policyName: mainstay-domains, validationActions: [Deny]}
