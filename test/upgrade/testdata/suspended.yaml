apiVersion: core.wheelwright.dev/v1alpha1
kind: ComponentDefinition
metadata: {name: gated}
spec:
  apiVersion: v1
  files:
    template.cue: |
      parameters: hold: bool
      outputs: [{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", data: job: *context.workflow.job | ""}}]
    workflow.cue: |
      workflow: create: [
        {type: "run-job", name: "prepare", properties: {image: "tool:1", command: ["prepare"]}},
        if parameters.hold {{type: "suspend"}},
        {type: "set-workflow-state", properties: job: context.steps.prepare.job},
        {type: "dispatch"},
      ]
---
apiVersion: core.wheelwright.dev/v1alpha1
kind: Application
metadata: {namespace: suspended, name: task}
spec:
  placement: {clusters: [dev-eu]}
  components: [{name: main, type: gated, properties: {hold: true}}]
