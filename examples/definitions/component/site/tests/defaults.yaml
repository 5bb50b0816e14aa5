# The defaults of a site that sets only its image.
context: {name: docs, namespace: web}
properties:
  image: nginx:1.27
expect:
  outputs:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      labels:
        app.kubernetes.io/name: docs
      name: docs
    spec:
      replicas: 1
      selector:
        matchLabels:
          app.kubernetes.io/name: docs
      template:
        metadata:
          labels:
            app.kubernetes.io/name: docs
        spec:
          containers:
          - image: nginx:1.27
            name: site
            ports:
            - containerPort: 80
  - apiVersion: v1
    kind: Service
    metadata:
      labels:
        app.kubernetes.io/name: docs
      name: docs
    spec:
      ports:
      - port: 80
      selector:
        app.kubernetes.io/name: docs
