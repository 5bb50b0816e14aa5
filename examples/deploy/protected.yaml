# A prod that deployers can reach only through an approved order. An administrator of the hub applies this file.
#
# Whoever can write Applications in a namespace can deliver anything to its clusters. So the team's namespace is bound only to dev, and
# prod is delivered from a namespace in which the team can only read.
apiVersion: cluster.open-cluster-management.io/v1beta2
kind: ManagedClusterSet
metadata: {name: dev-clusters}
spec:
  clusterSelector: {selectorType: LabelSelector, labelSelector: {matchLabels: {env: dev}}}
---
apiVersion: cluster.open-cluster-management.io/v1beta2
kind: ManagedClusterSet
metadata: {name: prod-clusters}
spec:
  clusterSelector: {selectorType: LabelSelector, labelSelector: {matchLabels: {env: prod}}}
---
apiVersion: v1
kind: Namespace
metadata: {name: pay}
---
apiVersion: v1
kind: Namespace
metadata: {name: pay-prod}
---
apiVersion: cluster.open-cluster-management.io/v1beta2
kind: ManagedClusterSetBinding
metadata: {namespace: pay, name: dev-clusters}
spec: {clusterSet: dev-clusters}
---
apiVersion: cluster.open-cluster-management.io/v1beta2
kind: ManagedClusterSetBinding
metadata: {namespace: pay-prod, name: prod-clusters}
spec: {clusterSet: prod-clusters}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {namespace: pay, name: deployers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: wheelwright-deployer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: developers}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {namespace: pay, name: approvers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: wheelwright-approver}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: release-managers}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {namespace: pay-prod, name: viewers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: wheelwright-viewer}
subjects:
  - {apiGroup: rbac.authorization.k8s.io, kind: Group, name: developers}
  - {apiGroup: rbac.authorization.k8s.io, kind: Group, name: release-managers}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: wheelwright-fleet-viewers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: wheelwright-fleet-viewer}
subjects:
  - {apiGroup: rbac.authorization.k8s.io, kind: Group, name: developers}
  - {apiGroup: rbac.authorization.k8s.io, kind: Group, name: release-managers}
---
apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {namespace: pay, name: pay}
spec:
  package: {repository: default, name: pay}
  enforceWorkflow: true
  workflow:
    stages:
      - {name: dev, whereSpace: "Labels.Stage = 'dev'"}
      - {name: prod, whereSpace: "Labels.Stage = 'prod'", prerequisites: [healthy], approvals: 1}
    final: {prerequisites: [healthy]}
---
apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {namespace: pay, name: pay-dev, labels: {Stage: dev}}
spec:
  package: {repository: default, name: pay-dev}
  upstream: pay
  cloneUpstream: true
  target: {clusterSelector: {matchLabels: {env: dev}}}
---
apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {namespace: pay, name: pay-prod, labels: {Stage: prod}}
spec:
  package: {repository: default, name: pay-prod}
  upstream: pay
  cloneUpstream: true
  targetNamespace: pay-prod
  target: {clusterSelector: {matchLabels: {env: prod}}}
