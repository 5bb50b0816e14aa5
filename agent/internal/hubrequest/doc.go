// Package hubrequest decides how a WorkflowRequest from the hub affects a Component, and what the agent reports back. Start with
// Question.Answer and Apply.
//
// A request is a compare-and-swap. The agent first answers with a digest of the Component's state, and the hub then signs the request for
// that digest. Applying it changes the state in the same write, so no copy of the request ever matches again.
package hubrequest
