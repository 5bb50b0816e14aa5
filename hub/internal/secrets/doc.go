// Package secrets delivers the Secrets that Applications list. Each Secret has one ManifestWork, its carrier, per cluster that needs it,
// shared by all Applications. Its value is not part of revisions or rollouts, so a rotation reaches all clusters immediately.
//
// Start at Reconcile in controller.go. decide.go plans each cluster, and content.go encrypts the Secret.
package secrets
