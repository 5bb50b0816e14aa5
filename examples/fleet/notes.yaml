apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {name: notes, namespace: notes}
spec:
  package: {repository: default, name: notes}
  git: {repo: "https://git.example.com/platform.git", directory: apps/notes}
  automaticOrders: {promoteTo: prod}
  enforceWorkflow: true
  workflow:
    stages:
      - {name: dev, target: {clusterSelector: {matchLabels: {env: dev}}}}
      - {name: prod, target: {clusterSelector: {matchLabels: {env: prod}}}, prerequisites: [healthy], approvals: 1}
