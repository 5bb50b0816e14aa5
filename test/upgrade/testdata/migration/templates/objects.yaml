apiVersion: batch/v1
kind: Job
metadata: {name: from-chart}
spec:
  ttlSecondsAfterFinished: 3600
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "migrate:1"}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: from-chart}
data:
  text: {{ .Values.text }}
