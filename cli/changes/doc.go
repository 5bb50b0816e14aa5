// Package changes implements the command line's operations on ChangeOrders and Spaces. Start at Hub, which reads and
// updates them. plan.go and view.go print an order, report.go its log, and simulate.go runs it against a simulated
// fleet.
package changes
