// Package owner has the helpers shared by controllers whose objects own works. Start at Writer, which manages finalizers and throttles
// status writes. watch.go has predicates and event mappings, and Memory holds state between reconciles.
package owner
