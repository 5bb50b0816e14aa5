// Package kinds lists, watches and prints the user-facing kinds: Applications, ValdOperatorReleases, packages, Spaces and ChangeOrders
// on the hub, and Components on spokes. Start at Kind.
package kinds
