// Package handover defines the Statement in which the hub describes a change that spans several Components. Their works arrive in any
// order, so without it the agent could not distinguish a dropped object from one whose new owner has not arrived yet.
package handover
