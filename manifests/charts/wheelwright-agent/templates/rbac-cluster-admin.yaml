{{- /* Compared as text, because the string "false" is true in a template. */ -}}
{{- if eq (toString .Values.clusterAdmin) "true" }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: wheelwright-agent-cluster-admin
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: cluster-admin
subjects:
  - kind: ServiceAccount
    name: wheelwright-agent
    namespace: {{ .Release.Namespace }}
{{- end }}
