# Registers Wheelwright as an addon: clusteradm addon enable --names wheelwright --clusters <cluster>
apiVersion: addon.open-cluster-management.io/v1alpha1
kind: ClusterManagementAddOn
metadata:
  name: wheelwright
spec:
  # No installStrategy: the default is Manual, and an upgrade would overwrite a user's choice.
  addOnMeta:
    displayName: Wheelwright
    description: Renders, applies and judges the components that the hub delivers to the cluster.
  supportedConfigs:
    - group: addon.open-cluster-management.io
      resource: addondeploymentconfigs
      defaultConfig:
        namespace: {{ .Release.Namespace }}
        name: wheelwright-agent
---
# The default configuration of agents. Customized variables are values of the chart wheelwright-agent.
apiVersion: addon.open-cluster-management.io/v1alpha1
kind: AddOnDeploymentConfig
metadata:
  name: wheelwright-agent
  namespace: {{ .Release.Namespace }}
spec:
  {{- toYaml .Values.agentConfig | nindent 2 }}
