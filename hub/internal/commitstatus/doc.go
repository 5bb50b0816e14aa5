// Package commitstatus reports the result of each commit in each stage to the git host. Start at Reconcile in controller.go; verdict.go
// decides the status of one commit, and send.go sends it.
//
// It is a separate controller that only reads deliveries, so a failing git host never delays them. In a Space's status, it writes only
// commitStatus and the CommitStatusSent condition.
package commitstatus
