# Two components on every cluster of the region. A cluster gets the frontend only once its backend is healthy.
apiVersion: v1
kind: Namespace
metadata:
  name: shop
---
# Allows this namespace to deploy to the clusters of the ManagedClusterSet "default".
apiVersion: cluster.open-cluster-management.io/v1beta2
kind: ManagedClusterSetBinding
metadata:
  namespace: shop
  name: default
spec:
  clusterSet: default
---
apiVersion: core.wheelwright.dev/v1alpha1
kind: Application
metadata:
  namespace: shop
  name: shop
spec:
  deletionProtection: true
  placement:
    clusterSelector:
      matchLabels:
        region: eu
  components:
    - name: backend
      type: webservice
      properties:
        image: nginxinc/nginx-unprivileged:1.27-alpine
        port: 8080
        config:
          log-level: info
    - name: frontend
      type: webservice
      dependsOn:
        - name: backend
      properties:
        image: nginx:1.27-alpine
        replicas: 2
        config:
          greeting: hello
