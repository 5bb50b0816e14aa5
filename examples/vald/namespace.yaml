# The namespace of search.yaml on the hub, bound to the ManagedClusterSet "default".
apiVersion: v1
kind: Namespace
metadata:
  name: search
---
apiVersion: cluster.open-cluster-management.io/v1beta2
kind: ManagedClusterSetBinding
metadata:
  namespace: search
  name: default
spec:
  clusterSet: default
