apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {name: shop, namespace: demo, labels: {Component: shop}}
spec:
  package: {repository: default, name: shop}
  enforceWorkflow: true
  workflow:
    stages:
      - {name: dev, whereSpace: "Labels.Stage = 'dev'"}
      - {name: prod, whereSpace: "Labels.Stage = 'prod'", prerequisites: [healthy]}
    final: {prerequisites: [healthy]}
---
apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {name: shop-dev, namespace: demo, labels: {Component: shop, Stage: dev}}
spec:
  package: {repository: default, name: shop-dev}
  upstream: shop
  cloneUpstream: true
  target: {clusters: [dev-eu]}
---
apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {name: shop-prod, namespace: demo, labels: {Component: shop, Stage: prod}}
spec:
  package: {repository: default, name: shop-prod}
  upstream: shop
  cloneUpstream: true
  target: {clusters: [prod-eu]}
