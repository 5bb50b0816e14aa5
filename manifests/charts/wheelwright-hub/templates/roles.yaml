{{- define "wheelwright.viewerRules" }}
  - apiGroups: [core.wheelwright.dev]
    resources: [applications, workflowrequests]
    verbs: [get, list, watch]
  - apiGroups: [vald.vdaas.org]
    resources: [valdoperatorreleases]
    verbs: [get, list, watch]
  - apiGroups: [change.wheelwright.dev]
    resources: [spaces, changeorders, changerecords]
    verbs: [get, list, watch]
  - apiGroups: [package.wheelwright.dev]
    resources: [repositories, packagerevisions, packagerevisionresources]
    verbs: [get, list, watch]
  - apiGroups: [apps]
    resources: [controllerrevisions]
    verbs: [get, list, watch]
  - apiGroups: [cluster.open-cluster-management.io]
    resources: [managedclustersetbindings, placements, placementdecisions]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [get, list, watch]
{{- end }}
{{- define "wheelwright.deployerRules" }}
  - apiGroups: [core.wheelwright.dev]
    resources: [applications]
    verbs: [create, update, patch, delete]
  # Deleting a request withdraws it from the clusters that have not applied it.
  - apiGroups: [core.wheelwright.dev]
    resources: [workflowrequests]
    verbs: [create, delete]
  - apiGroups: [change.wheelwright.dev]
    resources: [spaces, changeorders]
    verbs: [create, update, patch, delete]
  - apiGroups: [package.wheelwright.dev]
    resources: [packagerevisions, packagerevisionresources]
    verbs: [create, update, patch, delete]
  - apiGroups: [package.wheelwright.dev]
    resources: [packagerevisions/approval]
    verbs: [update]
  # Dependents in other namespaces may block the removal of these.
  - apiGroups: [core.wheelwright.dev]
    resources: [applications]
    verbs: [depend]
  - apiGroups: [change.wheelwright.dev]
    resources: [spaces]
    verbs: [depend]
  # Editing a Repository could turn off its approval policy.
  - apiGroups: [package.wheelwright.dev]
    resources: [repositories]
    verbs: [create]
{{- end -}}
# Roles for users. The chart binds none of them: see docs/security.md.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wheelwright-viewer
rules:
  {{- include "wheelwright.viewerRules" . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wheelwright-deployer
rules:
  {{- include "wheelwright.viewerRules" . }}
  {{- include "wheelwright.deployerRules" . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wheelwright-approver
rules:
  {{- include "wheelwright.viewerRules" . }}
  - apiGroups: [change.wheelwright.dev]
    resources: [changeorders]
    verbs: [patch]
  - apiGroups: [change.wheelwright.dev]
    resources: [stages]
    verbs: [approve]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wheelwright-admin
rules:
  {{- include "wheelwright.viewerRules" . }}
  {{- include "wheelwright.deployerRules" . }}
  - apiGroups: [change.wheelwright.dev]
    resources: [stages]
    verbs: [approve, force]
  - apiGroups: [package.wheelwright.dev]
    resources: [repositories]
    verbs: [update, patch, delete]
  - apiGroups: [vald.vdaas.org]
    resources: [valdoperatorreleases]
    verbs: [create, update, patch, delete]
  - apiGroups: [cluster.open-cluster-management.io]
    resources: [placements]
    verbs: [create, update, patch, delete]
---
# The roles above are bound in a namespace. This one has the cluster-scoped objects that commands read, so it needs a ClusterRoleBinding.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wheelwright-fleet-viewer
rules:
  - apiGroups: [cluster.open-cluster-management.io]
    resources: [managedclusters, managedclustersets]
    verbs: [get, list, watch]
  - apiGroups: [addon.open-cluster-management.io]
    resources: [managedclusteraddons]
    verbs: [get, list, watch]
  - apiGroups: [core.wheelwright.dev]
    resources: [componentdefinitions, traitdefinitions, workflowstepdefinitions]
    verbs: [get, list, watch]
  - apiGroups: [change.wheelwright.dev]
    resources: [changewindows]
    verbs: [get, list, watch]
