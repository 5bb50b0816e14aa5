# Values that the workflow stored are available in every later rendering.
context: {name: orders, namespace: shop, workflow: {migration: orders-1f3a}}
properties: {image: "orders-db:1", schema: "7"}
status:
  database: {}
expect:
  healthy: false
  outputs:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      annotations:
        example.com/migrated-by: orders-1f3a
      labels:
        app.kubernetes.io/name: orders
      name: orders
    spec:
      selector:
        matchLabels:
          app.kubernetes.io/name: orders
      template:
        metadata:
          labels:
            app.kubernetes.io/name: orders
        spec:
          containers:
          - image: orders-db:1
            name: database
