{{- /* OCM's default namespace is shared with other addons, so the chart never creates or deletes it. */}}
{{- if and .Values.createNamespace (ne .Release.Namespace "open-cluster-management-agent-addon") }}
apiVersion: v1
kind: Namespace
metadata:
  name: {{ .Release.Namespace }}
  labels:
    pod-security.kubernetes.io/enforce: restricted
  annotations:
    # Disabling the addon leaves the namespace, and with it whatever others have put there.
    addon.open-cluster-management.io/deletion-orphan: ""
{{- end }}
