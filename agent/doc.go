// Package agent wires up the controllers of a spoke. They render the cluster's Components, apply and track the resulting objects, and
// assess their health. The Components are all that they need from the hub.
//
// Start with Setup, then package component.
package agent
