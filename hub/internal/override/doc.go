// Package override applies the spec.overrides of an Application to its components. It is pure. New validates the overrides, Set.Matching
// selects those for a cluster, and Set.Apply applies them.
package override
