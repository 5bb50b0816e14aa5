// Package where parses and evaluates the expressions with which ChangeWorkflow stages select Spaces, such as
// Labels.Stage = 'Production'. An expression is a flat conjunction of comparisons.
//
// Start at Parse in parse.go. token.go is the lexer, pattern.go compiles regular expressions, and compare.go implements
// the operators.
package where
