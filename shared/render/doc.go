// Package render turns a component into objects by evaluating its pre traits, its definition and its default traits, in that order. Each
// can use the KEP or the KubeVela v1 shape. The package does no I/O, and the agent, the hub and the CLI share it. Start with Render.
package render
