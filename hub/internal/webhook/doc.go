// Package webhook receives the push webhooks of GitHub, GitLab and Gitea. A valid request only triggers an early poll of the repository:
// its payload is never delivered, stored or logged. Start at receiver.handle.
//
// Every replica serves it. In a Space's status, it writes only lastPushTime, which the leader's source controller watches.
package webhook
