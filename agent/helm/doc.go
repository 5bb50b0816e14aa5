// Package helm implements the workflow actions that install, upgrade and uninstall releases with the Helm SDK, and
// monitors the health and drift of those releases. Start with Helm.Actions and deploy.go, or with Monitor.Assess.
//
// A release belongs to the Component whose step created it: its records carry the Component's UID and the step's
// identity. This makes steps idempotent. If the agent is killed and a step runs again, a revision that it deployed is
// its result, and an unfinished one is discarded and redone under the same number.
//
// Helm uses the workflow's permissions, including for lookups in templates. The step selects the chart's source, within
// limits that the agent's operator sets.
//
// Records are Secrets in the Component's namespace, and Helm acts on their content. With the agent's own permissions,
// it therefore accepts only records that are signed with a keyed hash, which the agent either wrote or explicitly took
// over.
package helm
