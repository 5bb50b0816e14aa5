// Package delivery keeps the objects of a Component in sync with its rendering. It records them in the tracker, watches and applies them,
// and prunes those that are no longer desired.
//
// Start with Deliverer.Begin and Delivery.Apply.
package delivery
