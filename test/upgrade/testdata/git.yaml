apiVersion: package.wheelwright.dev/v1alpha1
kind: Repository
metadata: {namespace: team, name: git}
spec:
  type: git
  git: {repo: REPOSITORY, branch: main}
