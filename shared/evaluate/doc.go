// Package evaluate renders definitions and evaluates their parameters, health and exports in worker processes. A CUE
// evaluation can use unbounded time and memory and cannot be canceled, so it must run in a process that can be killed.
// Start with Evaluator; handler.go is the worker side.
package evaluate
