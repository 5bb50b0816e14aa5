apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {name: shop, namespace: demo}
spec:
  package: {repository: default, name: shop}
  git: {repo: "http://127.0.0.1:8418/shop.git", directory: deploy}
  automaticOrders: {promoteTo: prod, author: admin}
  enforceWorkflow: true
  workflow:
    stages:
      - name: dev
        path: overlays/dev
        target: {clusters: [dev-eu]}
      - name: prod
        path: overlays/prod
        target: {clusters: [prod-eu]}
        prerequisites: [healthy]
    final: {prerequisites: [healthy]}
