apiVersion: core.wheelwright.dev/v1alpha1
kind: Application
metadata:
  name: shop
spec:
  deletionProtection: true
  components:
    - name: web
      type: server
      properties:
        image: nginx:1.27-alpine
        memory: 64Mi
        replicas: 1
