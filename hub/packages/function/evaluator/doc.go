// Package evaluator is the Porch-compatible gRPC protocol of function runners, generated from evaluator.proto. Start at
// FunctionEvaluatorClient.
package evaluator
