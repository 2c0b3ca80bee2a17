# Runs the operator on a master, where no database runs. If both lost their server together, the
# failover would have to wait for a new operator. This needs no edit of the operator's own manifests.
# The sysctl ends a connection to a dead primary after 3 s. The operator itself would wait for 30 s.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: operator-on-masters
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: cnpg-system}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  reinvocationPolicy: Never
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          [JSONPatch{op: "add", path: "/spec/nodeSelector", value: {"node-role.kubernetes.io/control-plane": ""}},
           JSONPatch{op: "add", path: "/spec/tolerations/-", value: {"key": "node-role.kubernetes.io/control-plane", "operator": "Exists"}},
           JSONPatch{op: "add", path: "/spec/securityContext/sysctls", value: [{"name": "net.ipv4.tcp_retries2", "value": "3"}]}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: operator-on-masters
spec: {policyName: operator-on-masters}
