apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "mainstay:node-controller"}
rules:
- {apiGroups: [""], resources: [nodes], verbs: [get, list, patch]}
- {apiGroups: [""], resources: [nodes/status, pods/status], verbs: [patch]}
- {apiGroups: [""], resources: [pods], verbs: [list, delete]}
- {apiGroups: [""], resources: [persistentvolumeclaims, persistentvolumes], verbs: [get]}
- {apiGroups: [""], resources: [events], verbs: [create]}
- {apiGroups: [""], resources: [configmaps], resourceNames: [mainstay-fencing], verbs: [get, patch]}
- {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [get, list, watch, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "mainstay:node-controller"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "mainstay:node-controller"}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "mainstay:node-controller"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: "mainstay:node-controller", namespace: kube-node-lease}
rules:
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: "mainstay:node-controller", namespace: kube-node-lease}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: "mainstay:node-controller"}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "mainstay:node-controller"}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: mainstay-fencing, namespace: kube-system}
