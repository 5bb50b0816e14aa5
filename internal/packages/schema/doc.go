// Package schema provides the schemas of the objects in a package, from the Kubernetes types, Wheelwright's CRDs and the package's own
// CRDs. Start with Load and Schemas.Check. shape.go describes the types that an API server expects.
package schema
