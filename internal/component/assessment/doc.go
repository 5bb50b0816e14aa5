// Package assessment decides whether one Kubernetes object is healthy. It is pure, and reads only the object. Start with Rules.Assess,
// which tries the health annotation, user rules, built-in rules (builtin.yaml) and general conventions (conventions.go), in that order.
package assessment
