# Live objects by output name: either the whole object, or only its status.
workload:
  readyReplicas: 2
service:
  apiVersion: v1
  kind: Service
  metadata: {name: docs, namespace: web}
  spec: {clusterIP: 10.0.0.7}
