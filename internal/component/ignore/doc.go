// Package ignore leaves fields of delivered objects to other writers: the fields in a Component's ignoreFields, and the replicas of
// workloads that a HorizontalPodAutoscaler targets. Fields.Of finds an object's ignored paths, and Paths.Preserve keeps their live
// values.
package ignore
