# Generated from charts/wheelwright-agent by 'make generate'.
# The objects that Components can contain. The agent applies Components from the hub with its own permissions: those of a
# namespace admin, in every namespace, and the cluster-scoped kinds below. To add custom resources or other kinds, label a
# ClusterRole core.wheelwright.dev/aggregate-to-agent: "true".
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: wheelwright-agent-admin
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: admin
subjects:
  - kind: ServiceAccount
    name: wheelwright-agent
    namespace: wheelwright-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wheelwright-agent-applied
aggregationRule:
  clusterRoleSelectors:
    - matchLabels:
        core.wheelwright.dev/aggregate-to-agent: "true"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: wheelwright-agent-applied
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: wheelwright-agent-applied
subjects:
  - kind: ServiceAccount
    name: wheelwright-agent
    namespace: wheelwright-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wheelwright-agent-cluster-scoped
  labels:
    core.wheelwright.dev/aggregate-to-agent: "true"
rules:
  - apiGroups: [""]
    resources: [namespaces, persistentvolumes, resourcequotas, limitranges]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles, clusterrolebindings]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [scheduling.k8s.io]
    resources: [priorityclasses]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [networking.k8s.io]
    resources: [ingressclasses]
    verbs: [get, list, watch, create, update, patch, delete]
