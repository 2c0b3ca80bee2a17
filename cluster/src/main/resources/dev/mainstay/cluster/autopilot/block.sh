# Rejects the writes from the kubelets of the Nodes $@, so that they cannot register again. Without arguments, removes that policy.
# Needs: clients
name=mainstay-retired-nodes
if [ $# = 0 ]; then
  kubectl_here --request-timeout 20s delete --ignore-not-found validatingadmissionpolicybinding/$name validatingadmissionpolicy/$name
  exit
fi
users=$(printf ",'system:node:%s'" "$@")
metadata="{name: $name, labels: {node-restriction.kubernetes.io/mainstay-retired: 'true'}, annotations: {mainstay.dev/nodes: '$*'}}"
kubectl_here --request-timeout 20s apply --server-side --force-conflicts --field-manager mainstay --validate=false -f - << YAML
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: $metadata
spec:
  matchConstraints:
    resourceRules:
    - apiGroups: ['', certificates.k8s.io, coordination.k8s.io, storage.k8s.io]
      apiVersions: ['*']
      operations: [CREATE, UPDATE, DELETE]
      resources: [nodes, nodes/status, pods, pods/status, pods/eviction, serviceaccounts/token, persistentvolumeclaims/status, certificatesigningrequests, leases, csinodes]
  matchConditions:
  - {name: retired, expression: "request.userInfo.username in [${users#,}]"}
  validations:
  - {expression: 'false', reason: Forbidden, message: Mainstay has replaced this node with a spare.}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: $metadata
spec: {policyName: $name, validationActions: [Deny]}
YAML
