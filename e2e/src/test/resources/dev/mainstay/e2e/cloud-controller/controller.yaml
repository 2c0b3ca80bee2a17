{apiVersion: v1, kind: ServiceAccount, metadata: {name: cloud-controller}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: cloud-controller}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: cloud-controller, namespace: kube-system}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: cloud-controller}
spec:
  selector: {matchLabels: {app: cloud-controller}}
  template:
    metadata: {labels: {app: cloud-controller}}
    spec:
      serviceAccountName: cloud-controller
      hostNetwork: true
      nodeSelector: {node-role.kubernetes.io/control-plane: ""}
      tolerations:
        - {key: node.cloudprovider.kubernetes.io/uninitialized, value: "true", effect: NoSchedule}
        - {key: node-role.kubernetes.io/control-plane, effect: NoSchedule}
      containers:
        - name: controller
          image: example.test/cloud-controller:1
          imagePullPolicy: Never
          args: [--cloud-provider=example, --controllers=cloud-node-controller, --leader-elect=false, --secure-port=0]
