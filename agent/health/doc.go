// Package health assesses the live objects of a Component.
//
// A healthy verdict always refers to the last apply, never to what ran before it. Each object must therefore pass three gates before the
// definition's expression is evaluated:
//
//  1. The result of the last apply has been observed (see package apply).
//  2. Its controller has caught up: status.observedGeneration, if present, is not below metadata.generation. Workloads of the apps group
//     always get that field, so for them its absence fails the gate.
//  3. Its rollout is complete: the status counts no old pods, which would otherwise satisfy an expression over readyReplicas. This
//     applies to Deployments, and to StatefulSets and DaemonSets unless their strategy is OnDelete.
//
// The third gate ignores unknown kinds, so a custom resource with an unconventional status is assessed by its definition alone. It does
// not require every pod to be ready either: the definition decides how many must be.
//
// Without isHealthy, package assessment must find every object healthy. With it, only the user's rules apply in addition. A user's
// rule replaces the third gate, and an exempt object passes the second too.
//
// Start with Judge. inspect.go reads related objects, and crash.go finds containers that keep crashing.
package health
