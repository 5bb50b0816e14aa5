// Package jobrun runs each version of a Job once, and keeps its result after the Job is gone. Start with Runs.Observe and Recorder.Collect.
//
// A Job is created with a finalizer, which is removed only after its result is in the Component's ResourceTracker. So for every Job that
// was created, either the Job or its result exists, whatever its TTL is and however long the agent is down.
package jobrun
