# The Component has admin permissions in this namespace, and none elsewhere.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: deployer
  namespace: shop
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: deployer
  namespace: shop
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: admin
subjects:
  - kind: ServiceAccount
    name: deployer
    namespace: shop
---
apiVersion: core.wheelwright.dev/v1alpha1
kind: Component
metadata:
  name: orders
  namespace: shop
spec:
  serviceAccountName: deployer
  type: database
  properties:
    image: orders-db:1
    schema: "7"
