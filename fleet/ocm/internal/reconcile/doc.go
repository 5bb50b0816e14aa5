// Package reconcile runs the control loops of the OCM stand-ins: a work queue of keys, ten workers, and backoff after
// errors. Start with Loop.
package reconcile
