# A chart with one of everything that needs care: random output, a secret value, a volume, a CRD as a template and a hook.
apiVersion: apps/v1
kind: Deployment
metadata: {name: worker}
spec:
  replicas: 1
  selector: {matchLabels: {app: worker}}
  template:
    metadata: {labels: {app: worker}}
    spec:
      tolerations: [{operator: Exists}]
      terminationGracePeriodSeconds: 0
      containers:
        - name: worker
          image: {{ .Values.image }}
          imagePullPolicy: Never
          command: [sleep, "86400"]
          env:
            - {name: GREETING, value: {{ quote .Values.greeting }}}
            - {name: TOKEN, value: {{ required "token is required" .Values.token | quote }}}
          volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: worker}}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: worker}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: v1
kind: Secret
metadata: {name: worker}
stringData: {password: {{ randAlphaNum 16 | quote }}}
---
apiVersion: example.test/v1
kind: Thing
metadata: {name: worker}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gadgets.example.test}
spec:
  group: example.test
  scope: Cluster
  names: {kind: Gadget, plural: gadgets}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: goodbye
  annotations: {helm.sh/hook: pre-delete}
{{- if .Values.extra }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: extra}
{{- end }}
