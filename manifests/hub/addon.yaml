# Generated from charts/wheelwright-hub by 'make generate'.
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
        namespace: wheelwright-system
        name: wheelwright-agent
---
# The default configuration of agents. Customized variables are values of the chart wheelwright-agent.
apiVersion: addon.open-cluster-management.io/v1alpha1
kind: AddOnDeploymentConfig
metadata:
  name: wheelwright-agent
  namespace: wheelwright-system
spec:
  {}
