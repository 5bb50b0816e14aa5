// Package steps embeds the agent's built-in step definitions. A WorkflowStepDefinition of the same name on the cluster overrides a
// built-in one. Start at Installed.LoadStep.
package steps
