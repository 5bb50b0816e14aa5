{{- /* Additional objects for an agent that a hub's addon manager installs. */}}
{{- if .Values.trustedKeys }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: wheelwright-trusted-keys
  namespace: {{ .Release.Namespace }}
data:
  keys.json: {{ .Values.trustedKeys | quote }}
{{- end }}
{{- with .Values.addon.leaseNamespace }}
{{- if ne . $.Release.Namespace }}
---
# The agent's liveness lease. In its own namespace, the agent already has these permissions.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: wheelwright-agent-lease
  namespace: {{ . }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: wheelwright-agent-lease
  namespace: {{ . }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: wheelwright-agent-lease
subjects:
  - kind: ServiceAccount
    name: wheelwright-agent
    namespace: {{ $.Release.Namespace }}
{{- end }}
{{- end }}
{{- if .Values.addon.enabled }}
---
# The agent reports node pools in a ClusterClaim. This role owns the claims, so that they are deleted with the agent.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wheelwright-agent-membership
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, watch]
  - apiGroups: [cluster.open-cluster-management.io]
    resources: [clusterclaims]
    verbs: [get, list, watch, create, update, delete]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: [wheelwright-agent-membership]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: wheelwright-agent-membership
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: wheelwright-agent-membership
subjects:
  - kind: ServiceAccount
    name: wheelwright-agent
    namespace: {{ .Release.Namespace }}
{{- end }}
