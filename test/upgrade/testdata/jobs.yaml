apiVersion: core.wheelwright.dev/v1alpha1
kind: Application
metadata: {namespace: jobs, name: task}
spec:
  placement: {clusters: [dev-eu]}
  components:
    - name: manifests
      type: kubernetes-objects
      properties:
        objects:
          - apiVersion: batch/v1
            kind: Job
            metadata: {name: from-manifests}
            spec:
              ttlSecondsAfterFinished: 3600
              template:
                spec:
                  restartPolicy: Never
                  containers: [{name: main, image: "migrate:1"}]
          - {apiVersion: v1, kind: ConfigMap, metadata: {name: from-manifests}, data: {text: one}}
    - name: chart
      type: helm
      properties: {chart: migration, repository: REPOSITORY, version: 1.0.0, insecureSkipTLSVerify: true, values: {text: one}}
