apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {name: notes, namespace: notes}
spec:
  package: {repository: default, name: notes}
  git: {repo: "https://git.example.com/platform.git", directory: apps/notes}
  target: {clusterSelector: {matchLabels: {env: dev}}}
