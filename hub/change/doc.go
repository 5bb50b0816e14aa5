// Package change wires up the controllers that move changes through the fleet: Spaces, which release packages, and
// ChangeOrders, which promote them.
//
// Start with SetupWithOptions. Guard checks package revisions before they are published. The logic is in the
// subpackages space, order and gate.
package change
