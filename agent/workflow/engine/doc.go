// Package engine runs the lifecycle workflow of a component definition (KEP-2.2): the `create` block on every create
// and upgrade, and the `delete` block on deletion. Start at Engine.Run.
//
// It embeds and isolates kubevela/workflow. Only shared/patch imports that module too, and fence.go sets all of its
// global state.
//
// # Passes
//
// Engine.Run makes one non-blocking pass over a change. A step that has to wait is polled in the next pass. All state
// is in workflow.Run, which the caller stores in the Component's status, so any process can make the next pass.
//
// # Lazy lists
//
// A list element is evaluated right before each of its steps, with the results of earlier steps in context.steps. A
// completed element is never evaluated again, so its own effects cannot invalidate it. A started element must keep
// producing the names of its started steps, or the change fails.
//
// # Guarantees
//
// A step that is recorded as finished never runs again in its change. If the process crashes before that, the step runs
// again with the same Identity, which lets Jobs and actions find their earlier work.
//
// # Custom steps
//
// Templates run on kubevela/workflow's task runner, compiler and providers, but this package sequences the steps (see
// docs/decisions/0008-workflow-engine.md). They are evaluated in an unprivileged worker. Evaluation stops at the first
// unanswered call, the agent executes the call, and the template is evaluated again (see
// docs/decisions/0009-worker-processes.md).
//
// # Files
//
//	change.go                               input and result of a pass
//	engine.go, pass.go                      the pass over the list
//	execute.go, group.go                    conditions, timeouts, retries and step groups
//	step.go, inputs.go                      step fields, inputs and outputs
//	builtin.go, job.go                      built-in steps
//	standalone.go                           WorkflowRuns
//	list.go, scope.go, evaluate.go          evaluation of the CUE list
//	workers.go                              the worker protocol
//	attempt.go, task.go, template.go        evaluation of step templates, in the worker
//	providers.go, variables.go              functions and state available to templates
//	custom.go, overrides.go, request.go     execution of template calls, in the agent
package engine
