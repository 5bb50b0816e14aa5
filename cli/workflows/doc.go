// Package workflows controls the workflow of a Component or WorkflowRun on its cluster, and prints its logs. Start at Ask and Logs.
package workflows
