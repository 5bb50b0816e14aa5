apiVersion: core.wheelwright.dev/v1alpha1
kind: ComponentDefinition
metadata: {name: edited}
spec:
  apiVersion: v1
  files:
    template.cue: |
      parameters: {}
      outputs: [{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", data: text: "original"}}]
