# Until the backend has a status, the frontend waits and the stack is not healthy.
context: {name: shop, namespace: web}
properties: {image: nginx:1.27, backend: api:2}
expect:
  outputs:
  - apiVersion: core.wheelwright.dev/v1alpha1
    kind: Component
    metadata: {name: shop-backend, namespace: web}
    spec:
      type: site
      properties: {image: api:2, port: 8080}
  waiting: [output frontend waits for context.outputs.backend.status.exports.host]
  healthy: false
