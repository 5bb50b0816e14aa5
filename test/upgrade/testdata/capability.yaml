# An agent that does not know ignoreFields would overwrite the field.
apiVersion: core.wheelwright.dev/v1alpha1
kind: Application
metadata: {namespace: capability, name: new}
spec:
  placement: {clusters: [dev-eu]}
  components:
    - name: web
      type: webservice
      properties: {image: "web:1"}
      ignoreFields: [{kind: Deployment, paths: [/spec/replicas]}]
