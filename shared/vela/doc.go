// Package vela renders KubeVela v1 definitions: a component's output and outputs, and the traits that patch them in order. Start with
// Template.Component and Template.Trait. The package does no I/O, and follows KubeVela's rules:
//
//   - Objects remain CUE values between traits, so a later trait can override a default. Only JSON and JSON merge patches resolve them.
//   - A trait sees the current objects as JSON in context.output and context.outputs.
//   - Parameters are open unless the definition closes them. A missing parameter is an error only if it is used.
//   - Parameter keys are sorted, and whole numbers are integers in any notation.
//
// Unlike KubeVela, it preserves all digits of large integers.
package vela
