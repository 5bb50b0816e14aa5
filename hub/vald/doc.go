// Package vald expands a ValdOperatorRelease into one ValdRelease per cluster, rolls them out, and reports their
// progress.
//
// Start with Reconciler.Reconcile in controller.go. Build generates the ValdReleases, and NextStatus derives the
// status.
package vald
