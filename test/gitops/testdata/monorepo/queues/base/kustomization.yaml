resources: [queue.yaml]
