apiVersion: v1
kind: Namespace
metadata: {name: notes}
---
apiVersion: cluster.open-cluster-management.io/v1beta2
kind: ManagedClusterSetBinding
metadata: {name: default, namespace: notes}
spec: {clusterSet: default}
---
apiVersion: package.wheelwright.dev/v1alpha1
kind: Repository
metadata: {name: default, namespace: notes}
