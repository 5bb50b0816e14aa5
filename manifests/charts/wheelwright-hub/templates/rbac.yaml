apiVersion: v1
kind: ServiceAccount
metadata:
  name: wheelwright-hub
  namespace: {{ .Release.Namespace }}
---
# Permissions of the hub's controllers, without any verb that they do not use.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wheelwright-hub
rules:
  - apiGroups: [core.wheelwright.dev]
    resources: [applications]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [core.wheelwright.dev]
    resources: [applications/status]
    verbs: [patch]
  - apiGroups: [core.wheelwright.dev]
    resources: [workflowrequests]
    verbs: [get, list, watch, delete]
  - apiGroups: [core.wheelwright.dev]
    resources: [workflowrequests/status]
    verbs: [patch]
  - apiGroups: [vald.vdaas.org]
    resources: [valdoperatorreleases]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [vald.vdaas.org]
    resources: [valdoperatorreleases/status]
    verbs: [patch]
  # Revisions that are found in git, and those of ChangeOrders, are created. The label of the latest one is patched.
  - apiGroups: [package.wheelwright.dev]
    resources: [packagerevisions]
    verbs: [get, list, watch, create, patch, delete]
  # Required for blocking owner references, as for Applications.
  - apiGroups: [package.wheelwright.dev]
    resources: [packagerevisions/finalizers]
    verbs: [update]
  - apiGroups: [package.wheelwright.dev]
    resources: [packagerevisions/status, repositories/status]
    verbs: [patch]
  - apiGroups: [package.wheelwright.dev]
    resources: [packagerevisionresources]
    verbs: [get, list, create, delete]
  - apiGroups: [package.wheelwright.dev]
    resources: [repositories]
    verbs: [get, list, watch]
  - apiGroups: [change.wheelwright.dev]
    resources: [spaces, changeorders]
    verbs: [get, list, watch, patch]
  # The variants of stages that have a target, and their Repository.
  - apiGroups: [change.wheelwright.dev]
    resources: [spaces]
    verbs: [create, update, delete]
  - apiGroups: [package.wheelwright.dev]
    resources: [repositories]
    verbs: [create]
  - apiGroups: [change.wheelwright.dev]
    resources: [spaces/status, changeorders/status]
    verbs: [patch]
  - apiGroups: [change.wheelwright.dev]
    resources: [changeorders]
    verbs: [create, delete]
  - apiGroups: [change.wheelwright.dev]
    resources: [changewindows]
    verbs: [get, list, watch]
  - apiGroups: [change.wheelwright.dev]
    resources: [changerecords]
    verbs: [create]
  # Required for blocking owner references if OwnerReferencesPermissionEnforcement is enabled.
  - apiGroups: [core.wheelwright.dev]
    resources: [applications/finalizers]
    verbs: [update]
  - apiGroups: [core.wheelwright.dev]
    resources: [componentdefinitions, traitdefinitions, workflowstepdefinitions]
    verbs: [get, list, watch]
  # To check whether a namespace is granted the agent's permissions on clusters.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch]
  # The definitions that each Application is locked to.
  - apiGroups: [apps]
    resources: [controllerrevisions]
    verbs: [get, list, watch, create, delete]
  - apiGroups: [work.open-cluster-management.io]
    resources: [manifestworks]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [cluster.open-cluster-management.io]
    resources: [managedclusters, managedclustersets, managedclustersetbindings, placementdecisions]
    verbs: [get, list, watch]
  # To notice drift of the Placements that a Space applies. It writes them as its own ServiceAccount.
  - apiGroups: [cluster.open-cluster-management.io]
    resources: [placements]
    verbs: [list, watch]
  # The addon: the clusters on which it is enabled, the agent's configuration, and the installation status.
  - apiGroups: [addon.open-cluster-management.io]
    resources: [managedclusteraddons, clustermanagementaddons, addondeploymentconfigs]
    verbs: [get, list, watch]
  - apiGroups: [addon.open-cluster-management.io]
    resources: [managedclusteraddons]
    verbs: [patch]
  - apiGroups: [addon.open-cluster-management.io]
    resources: [managedclusteraddons/status, clustermanagementaddons/status]
    verbs: [update, patch]
  # Owner references of the ManifestWorks that install the agent.
  - apiGroups: [addon.open-cluster-management.io]
    resources: [managedclusteraddons/finalizers]
    verbs: [update]
  # addon-framework watches them for every addon, whether its agent registers with the hub or not. This one does not.
  - apiGroups: [certificates.k8s.io]
    resources: [certificatesigningrequests]
    verbs: [get, list, watch]
  # To read from the schema which fields the hub's ManifestWork API has.
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames: [manifestworks.work.open-cluster-management.io]
    verbs: [get]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  # Authentication and authorization of clients of /metrics.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: wheelwright-hub
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: wheelwright-hub
subjects:
  - kind: ServiceAccount
    name: wheelwright-hub
    namespace: {{ .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: wheelwright-hub-leader
  namespace: {{ .Release.Namespace }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
  # The keys that sign delivered content. The hub can read no other Secret.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [wheelwright-signing-keys]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: wheelwright-hub-leader
  namespace: {{ .Release.Namespace }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: wheelwright-hub-leader
subjects:
  - kind: ServiceAccount
    name: wheelwright-hub
    namespace: {{ .Release.Namespace }}
---
# For Prometheus: bind this role to its ServiceAccount.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wheelwright-hub-metrics-reader
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
