apiVersion: v1
kind: Namespace
metadata: {name: apps}
---
apiVersion: cluster.open-cluster-management.io/v1beta2
kind: ManagedClusterSetBinding
metadata: {name: default, namespace: apps}
spec: {clusterSet: default}
---
apiVersion: package.wheelwright.dev/v1alpha1
kind: Repository
metadata: {name: default, namespace: apps}
---
apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {name: shop, namespace: apps}
spec:
  package: {repository: default, name: shop}
  git: {repo: "https://git.example.com/platform.git", directory: apps/shop, poll: 1s}
  dependsOn: [{name: queues, namespace: platform}]
  automaticOrders: {promoteTo: prod}
  enforceWorkflow: true
  workflow:
    stages:
      - {name: dev, path: overlays/dev, target: {clusterSelector: {matchLabels: {env: dev}}}}
      - {name: staging, path: overlays/staging, target: {clusterSelector: {matchLabels: {env: staging}}}, prerequisites: [healthy]}
      - {name: prod, path: overlays/prod, target: {clusterSelector: {matchLabels: {env: prod}}}, prerequisites: [healthy], approvals: 1}
    final: {prerequisites: [healthy]}
---
apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {name: billing, namespace: apps}
spec:
  package: {repository: default, name: billing}
  git: {repo: "https://git.example.com/platform.git", directory: apps/billing, poll: 1s}
  dependsOn: [{name: shop}]
  automaticOrders: {promoteTo: prod}
  enforceWorkflow: true
  workflow:
    stages:
      - {name: dev, valuesFiles: ["optional:values-dev.yaml", "optional:clusters/${name}.yaml"], target: {clusterSelector: {matchLabels: {env: dev}}}}
      - {name: staging, valuesFiles: ["optional:values-staging.yaml", "optional:clusters/${name}.yaml"], target: {clusterSelector: {matchLabels: {env: staging}}}, prerequisites: [healthy]}
      - {name: prod, valuesFiles: ["optional:values-prod.yaml", "optional:clusters/${name}.yaml"], target: {clusterSelector: {matchLabels: {env: prod}}}, prerequisites: [healthy]}
    final: {prerequisites: [healthy]}
