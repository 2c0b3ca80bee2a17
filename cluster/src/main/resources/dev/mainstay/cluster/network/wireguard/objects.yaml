apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: "mainstay:wireguard", namespace: kube-system}
rules:
- {apiGroups: [""], resources: [configmaps], resourceNames: [mainstay-wireguard], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: "mainstay:wireguard", namespace: kube-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: "mainstay:wireguard"}
subjects:
- {apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:nodes"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: mainstay-wireguard, namespace: kube-system}
data: {peers: ""}
