// Package cue compiles and evaluates definitions: it validates parameters, renders outputs, and evaluates health and exports. It does no
// I/O. The hub and the agent share it, so they reject the same input. Start with Compiler.Compile and Template.Render.
//
// Definitions use the shape of KEP-2.1: one CUE package with the top-level fields parameters (or parameter), outputs, isHealthy, message
// and exports. Traits have phase, patch and outputs. The caller injects `context` and the properties. Package vela handles the KubeVela
// v1 shape, and package render combines components and traits of both shapes.
//
// A CUE evaluation cannot be canceled or limited, so this package only limits the size and depth of its input. A CUE context never frees
// its values, so a Template replaces its contexts periodically. CUE v0.14 also interns field names for the life of the process. Memory
// therefore grows with the number of distinct field names, but not with the number of evaluations.
//
// The files, by topic:
//
//   - parsing and static analysis: form.go, header.go, limits.go, selector.go, reference.go
//   - building and caching: instance.go, source.go, compiler.go
//   - input and its error messages: context.go, parameters.go, describe.go, suggest.go
//   - results: render.go, component.go, object.go, health.go
//   - dependencies between outputs: chain.go, pending.go
//   - traits: trait.go, open.go, draft.go
package cue
