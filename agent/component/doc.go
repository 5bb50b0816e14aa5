// Package component is the spoke's Component controller. It runs the pipeline of KEP-2.2 for each Component of its cluster. Start with
// Reconciler.advance in controller.go, which lists the steps.
//
// # The contract of status.health
//
// The hub reads one boolean, bound to a revision. The agent keeps at most one entry, for the spec.revision that it processed last:
//
//   - absent: not processed yet, waiting, running a workflow, or being deleted.
//   - false: processed, but rolling out, unhealthy or failed. It is written as soon as a dispatched revision is not immediately healthy,
//     and when rendering, applying or the workflow fails. The conditions have the cause.
//   - true: this reconcile rendered the revision, the tracker holds that rendering, and pruning is complete. Every object was observed
//     at its last apply, its controller has caught up, and no old pods remain. Outputs that read live values were rendered with the
//     current ones, child Components are healthy, and the definition's health check passes. Package health has the exact rule.
//
// Status is written once, at the end of a reconcile, and only for the generation that the reconcile read. A superseded revision is therefore
// never reported, although its workflow progress is kept, so that no step is repeated. Only a workflow causes more writes: one before a
// change starts, and one after each step whose side effect can be found again only by the step's identity.
//
// # Lifecycle changes
//
// status.lifecycle is the Component's current or last create or upgrade. Each reconcile compares the hashes of the definition, the traits
// and the resolved properties with that change's target. A difference starts a new change; a new revision without one is only echoed.
// Definitions see the context of a change until the next one starts, so completing a change does not alter the rendering.
//
// A change is completed when everything is applied and its workflow, if any, has succeeded. An incomplete change may have left partial
// results, so whatever follows it is a change too, and inherits its flags. Definitions without a workflow also have changes, which
// complete in one reconcile.
package component
