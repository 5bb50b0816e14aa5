apiVersion: v1
kind: Namespace
metadata:
  name: open-cluster-management-agent
---
apiVersion: v1
kind: Namespace
metadata:
  name: open-cluster-management-agent-addon
---
# OCM's operator creates this role in code. It aggregates the permissions that addons grant the work agent.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: open-cluster-management:klusterlet-work:aggregate
aggregationRule:
  clusterRoleSelectors:
    - matchLabels:
        open-cluster-management.io/aggregate-to-work: "true"
