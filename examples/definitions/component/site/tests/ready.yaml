# A site is healthy when all of its replicas are ready, and then exports its address.
context: {name: docs, namespace: web}
properties:
  image: nginx:1.27
  replicas: 2
status:
  workload: {readyReplicas: 2}
  service:
    apiVersion: v1
    kind: Service
    spec: {clusterIP: 10.0.0.7}
expect:
  exports:
    host: docs.web.svc
    ip: 10.0.0.7
  healthy: true
  message: 2 of 2 are ready
