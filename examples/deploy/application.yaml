# Uses only built-in types, so there is no definition to install.
apiVersion: core.wheelwright.dev/v1alpha1
kind: Application
metadata:
  namespace: demo
  name: store
spec:
  deletionProtection: true
  placement:
    clusterSelector:
      matchLabels:
        region: eu
  parameters:
    image: nginx:1.27-alpine
  components:
    - name: web
      type: webservice
      properties:
        image: {fromParameter: image}
        resources:
          requests: {cpu: 0.1}
      traits:
        - type: autoscaler
          properties: {maxReplicas: 5}
        - type: ingress
          properties: {host: store.example.com}
        - type: labels
          properties: {team: store}
    - name: queue
      type: worker
      properties:
        image: {fromParameter: image}
      traits:
        - type: scaler
          properties: {replicas: 2}
        - type: patch
          properties:
            strategicMergePatch:
              spec: {strategy: {type: Recreate}}
    - name: report
      type: cron-task
      properties:
        image: busybox:1.37
        command: [date]
        schedule: "0 3 * * *"
    - name: settings
      type: kubernetes-objects
      properties:
        objects:
          - apiVersion: v1
            kind: ConfigMap
            metadata: {name: store}
            data: {currency: EUR}
