# What runs during the upgrade, and must not notice it.
apiVersion: core.wheelwright.dev/v1alpha1
kind: Application
metadata: {namespace: steady, name: store}
spec:
  placement: {clusters: [dev-eu, prod-eu]}
  components:
    - {name: db, type: database, properties: {image: "db:1", schema: "7"}}
    - {name: chart, type: helm-chart, properties: {chart: hello, repository: REPOSITORY, version: 1.0.0, values: {replicas: 1, page: one}}}
    - {name: web, type: webservice, properties: {image: "web:1"}, dependsOn: [{name: db}]}
    - {name: locked, type: edited}
