# The Component has admin permissions in this namespace, and none elsewhere.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: deployer
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: deployer
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: admin
subjects:
  - kind: ServiceAccount
    name: deployer
    namespace: default
---
apiVersion: core.wheelwright.dev/v1alpha1
kind: Component
metadata:
  name: hello
spec:
  serviceAccountName: deployer
  type: helm-chart
  properties:
    chart: oci://registry.example.com/charts/hello
    version: 1.0.0
    values:
      replicas: 2
      page: Hello from a Component.
