// Package order reconciles ChangeOrders by executing the decisions of package gate.
//
// Start at Reconciler.Reconcile in controller.go. accept.go pins an order's revision and workflow, promote.go promotes
// the change to Spaces, record.go writes ChangeRecords, automatic.go creates automatic orders, and setup.go maps events
// to orders.
package order
