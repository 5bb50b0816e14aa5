apiVersion: core.wheelwright.dev/v1alpha1
kind: Application
metadata: {namespace: waves, name: task}
spec:
  placement:
    clusters: [dev-eu, prod-eu]
    rolloutStrategy: {type: Progressive, progressive: {maxConcurrency: 1}}
  components: [{name: main, type: gated, properties: {hold: false}}]
