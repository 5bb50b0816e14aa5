# Generated from examples/helm-chart/definitions/component/helm-chart by 'make generate'.
apiVersion: core.wheelwright.dev/v1alpha1
kind: ComponentDefinition
metadata:
  name: helm-chart
spec:
  apiVersion: v1
  files:
    template.cue: |
      // A Helm release as a Component: the workflow installs it, and the only output records its name.

      // The properties that users can set.
      parameters: {
      	// The chart's name in the repository, an oci:// reference, or a path that the agent's operator allows.
      	chart: string
      	// URL of a chart repository.
      	repository?: string
      	version:     string
      	// As in the chart's values.yaml.
      	values: {...}
      }

      outputs: [
      	{
      		name: "release"
      		value: {
      			apiVersion: "v1"
      			kind:       "ConfigMap"
      			metadata: {
      				name: "\(context.name)-release"
      				// If no workflow has run, as in wheel render, use the name that the release would get.
      				annotations: "helm.sh/release-name": *context.workflow.releaseName | context.name
      			}
      			data: {
      				chart:   parameters.chart
      				version: parameters.version
      			}
      		}
      	},
      ]
    workflow.cue: |
      let release = {
      	chart:   context.parameters.chart
      	version: context.parameters.version
      	values:  context.parameters.values
      	if context.parameters.repository != _|_ {
      		repository: context.parameters.repository
      	}
      }

      workflow: {
      	create: [
      		// A new API line may bring objects of new versions, whose CRDs Helm does not upgrade.
      		if context.apiVersion.current != context.apiVersion.target {
      			{
      				type: "helm-migrate-schema"
      				properties: {
      					fromVersion: context.apiVersion.current
      					toVersion:   context.apiVersion.target
      					fromParams:  context.params.current
      					toParams:    context.params.target
      				}
      			}
      		},
      		if context.event == "create" {
      			{
      				type:       "helm-install"
      				properties: release
      				outputs: [{name: "helmResources", valueFrom: "resources"}]
      			}
      		},
      		if context.event == "upgrade" && context.paramsChanged {
      			{
      				type:       "helm-upgrade"
      				properties: release
      				outputs: [{name: "helmResources", valueFrom: "resources"}]
      			}
      		},
      		{
      			type: "set-workflow-state"
      			properties: releaseName: context.name
      			inputs: [{from: "helmResources", parameterKey: "resources"}]
      		},
      		{type: "dispatch"},
      	]
      	delete: [
      		{type: "helm-uninstall"},
      		{type: "dispatch-delete"},
      		{type: "notify", properties: message: "teardown complete"},
      	]
      }
