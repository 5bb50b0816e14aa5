// Package lifecycle tests the ValdOperatorRelease controller against a real API server. Start with newFleet in
// main_test.go.
package lifecycle
