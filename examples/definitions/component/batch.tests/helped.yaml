# The helper's container is added to the main one, and its restart policy overrides the Job's.
context: {name: nightly, namespace: work}
properties:
  image: busybox
  times: 3
traits:
  - type: helper
    properties: {name: log, image: logger}
status:
  output: {succeeded: 3}
expect:
  healthy: true
  message: 3 of 3 done
  outputs:
  - apiVersion: batch/v1
    kind: Job
    metadata:
      name: nightly
    spec:
      completions: 3
      template:
        spec:
          containers:
          - image: busybox
            name: nightly
          - image: logger
            name: log
          restartPolicy: OnFailure
