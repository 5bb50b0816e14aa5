apiVersion: v1
kind: Namespace
metadata: {name: platform}
---
apiVersion: cluster.open-cluster-management.io/v1beta2
kind: ManagedClusterSetBinding
metadata: {name: default, namespace: platform}
spec: {clusterSet: default}
---
apiVersion: package.wheelwright.dev/v1alpha1
kind: Repository
metadata: {name: default, namespace: platform}
---
apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {name: operator, namespace: platform}
spec:
  package: {repository: default, name: operator}
  git: {repo: "https://git.example.com/platform.git", directory: operator, poll: 1s}
  automaticOrders: {promoteTo: prod}
  enforceWorkflow: true
  workflow:
    stages:
      - {name: dev, valuesFiles: ["optional:values-dev.yaml"], target: {clusterSelector: {matchLabels: {env: dev}}}}
      - {name: staging, valuesFiles: ["optional:values-staging.yaml"], target: {clusterSelector: {matchLabels: {env: staging}}}, prerequisites: [healthy]}
      - {name: prod, valuesFiles: ["optional:values-prod.yaml"], target: {clusterSelector: {matchLabels: {env: prod}}}, prerequisites: [healthy]}
    final: {prerequisites: [healthy]}
---
apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {name: queues, namespace: platform}
spec:
  package: {repository: default, name: queues}
  git: {repo: "https://git.example.com/platform.git", directory: queues, poll: 1s}
  dependsOn: [{name: operator}]
  automaticOrders: {promoteTo: prod}
  enforceWorkflow: true
  workflow:
    stages:
      - {name: dev, path: overlays/dev, target: {clusterSelector: {matchLabels: {env: dev}}}}
      - {name: staging, path: overlays/staging, target: {clusterSelector: {matchLabels: {env: staging}}}, prerequisites: [healthy]}
      - {name: prod, path: overlays/prod, target: {clusterSelector: {matchLabels: {env: prod}}}, prerequisites: [healthy]}
    final: {prerequisites: [healthy]}
