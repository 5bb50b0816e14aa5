# minSuccessTime keeps a change in the middle of its rollout, where a failure would roll it back.
apiVersion: core.wheelwright.dev/v1alpha1
kind: Application
metadata: {namespace: corrected, name: task}
spec:
  onFailure: Rollback
  placement:
    clusters: [dev-eu, prod-eu]
    rolloutStrategy: {type: Progressive, progressive: {maxConcurrency: 1}}
  components:
    - name: main
      type: kubernetes-objects
      properties:
        objects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}]
