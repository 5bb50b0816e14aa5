# No migration is recorded until one has run.
context: {name: orders, namespace: shop}
properties: {image: "orders-db:1", schema: "7"}
status:
  database: {readyReplicas: 1}
expect: {healthy: true}
