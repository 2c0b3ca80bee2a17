apiVersion: v1
kind: ServiceAccount
metadata: {name: @NAME@, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: @NAME@}
rules:
# kube-router does not start until it has listed all of these, even those that policies do not need
- {apiGroups: [""], resources: [endpoints, namespaces, nodes, pods, services], verbs: [get, list, watch]}
- {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [get, list, watch]}
- {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: @NAME@}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: @NAME@}
subjects:
- {kind: ServiceAccount, name: @NAME@, namespace: kube-system}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: @NAME@
  namespace: kube-system
  labels: {k8s-app: @NAME@, mainstay.dev/manifest: "@DIGEST@"}
spec:
  selector:
    matchLabels: {k8s-app: @NAME@}
  # The rules stay in force while a pod restarts. With a lower limit, unreachable nodes would block the update.
  updateStrategy:
    rollingUpdate: {maxUnavailable: "100%"}
  template:
    metadata:
      labels: {k8s-app: @NAME@, mainstay.dev/manifest: "@DIGEST@"}
    spec:
      hostNetwork: true
      priorityClassName: system-node-critical
      serviceAccountName: @NAME@
      terminationGracePeriodSeconds: 5
      nodeSelector: {kubernetes.io/os: linux}
      tolerations:
      - {operator: Exists}
      containers:
      - name: @NAME@
        image: @IMAGE@
        imagePullPolicy: IfNotPresent
        # kube-router restores a copy of the whole filter table, which deletes the chains that kube-proxy has created meanwhile.
        # If that breaks kube-proxy's first synchronization, the node has no Service rules until the next change, for up to an hour.
        # kube-router also accepts packets before kube-proxy can reject them. Without the added rule, a connection to a Service without
        # endpoints would leave through the node's gateway and hang, even after the Service has an endpoint again.
        command:
        - /bin/sh
        - -c
        - |
          tries=0 rule='KUBE-ROUTER-FORWARD -m conntrack --ctstate NEW -j KUBE-SERVICES'
          for iptables in @TABLES@; do "$iptables" -w -D $rule 2> /dev/null; done
          for iptables in @PROXY_TABLES@; do
            until "$iptables-save" -t nat | grep -q '^-A KUBE-SERVICES ' || [ $((tries += 1)) -gt 40 ]; do sleep 0.5; done
            for chain in KUBE-ROUTER-FORWARD KUBE-SERVICES; do "$iptables" -w -N $chain 2> /dev/null; done
            "$iptables" -w -I $rule
          done
          exec kube-router "$@"
        - sh
        args:
        - --run-firewall=true
        - --run-router=false
        - --run-service-proxy=false
        - --enable-cni=false
        - --enable-ipv4=@IPV4@
        - --enable-ipv6=@IPV6@
        - --service-cluster-ip-range=@SERVICES@
        - --service-node-port-range=@NODE_PORTS@
        - --iptables-sync-period=1m
        - --health-port=0
        # Only a complete synchronization writes these rules. The health port responds before that, and other chains have the mark too.
        startupProbe:
          exec:
            command: [/bin/sh, -c, "@IPTABLES@-save -t filter | grep -Eq '^-A KUBE-ROUTER-FORWARD .*(0x20000/0x20000|-j KUBE-NWPLCY-TAIL)'"]
          periodSeconds: 1
          timeoutSeconds: 10
          failureThreshold: 300
        resources:
          requests: {cpu: 25m, memory: 64Mi}
        securityContext:
          capabilities: {add: [NET_ADMIN, NET_RAW]}
        env:
        # the local proxy, so that policies depend neither on kube-proxy nor on any one master
        - {name: KUBERNETES_SERVICE_HOST, value: "@ENDPOINT_NAME@"}
        - {name: KUBERNETES_SERVICE_PORT, value: "@ENDPOINT_PORT@"}
        - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        volumeMounts:
        - {name: xtables-lock, mountPath: /run/xtables.lock}
        - {name: marker, mountPath: /run/mainstay-marker, readOnly: true}
      volumes:
      - {name: xtables-lock, hostPath: {path: /run/xtables.lock, type: FileOrCreate}}
      # The kubelet creates this directory before the first rule exists. It tells Mainstay which nodes have rules to remove.
      - {name: marker, hostPath: {path: /var/lib/mainstay/network-policies, type: DirectoryOrCreate}}
