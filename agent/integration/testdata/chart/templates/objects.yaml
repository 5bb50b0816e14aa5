apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
  annotations:
spec:
  {{- if not .Values.autoscale }}
  replicas: {{ .Values.replicas }}
  {{- end }}
  selector:
    matchLabels: {app: {{ .Release.Name }}}
  template:
    metadata:
      labels: {app: {{ .Release.Name }}}
    spec:
      # The API server drops or rewrites several of these fields, which is not drift.
      hostNetwork: false
      unknownField: true
      nodeSelector: {{ toJson .Values.nodeSelector }}
      containers:
        - name: web
          image: web:{{ .Chart.Version }}
          env: [{name: MODE, value: fast}, {name: EMPTY, value: ""}]
          resources: {limits: {cpu: 0.1}}
---
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: ConfigMap
    metadata: {name: {{ .Release.Name }}}
    data: {{ toJson .Values.settings }}
  - apiVersion: v1
    kind: Secret
    metadata: {name: {{ .Release.Name }}}
    stringData: {token: abc}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-hook
  annotations: {helm.sh/hook: pre-install, helm.sh/hook-delete-policy: hook-succeeded}
{{- if .Values.job }}
---
apiVersion: batch/v1
kind: Job
metadata: {name: {{ .Release.Name }}}
spec:
  ttlSecondsAfterFinished: 3600
  template:
    spec:
      restartPolicy: Never
      containers: [{name: job, image: job}]
{{- end }}
{{- if .Values.autoscale }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: {{ .Release.Name }}}
spec:
  maxReplicas: 9
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ .Release.Name }}}
{{- end }}
{{- if .Values.test }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-test
  annotations: {helm.sh/hook: test}
spec:
  schedulerName: none
  restartPolicy: Never
  containers: [{name: test, image: test}]
{{- end }}
