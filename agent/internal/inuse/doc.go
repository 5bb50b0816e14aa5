// Package inuse finds the pods that still need a ConfigMap, Secret, ServiceAccount or PersistentVolumeClaim. Pruning such an object would
// turn a stuck rollout into an outage, because the old pods could not be restarted or replaced.
//
// Start with Finder.Check.
package inuse
