# A Deployment without pods omits its replica counts.
properties:
  image: nginx:1.27
expect:
  healthy: false
  message: 0 of 1 are ready
