// Package stages creates and owns the variants that the stages of a base Space describe. Start at Reconcile in controller.go, which
// executes the plan from plan.go.
//
// The admission policies have authorized the editor of the base as if they had edited these variants. In a base's status, the controller
// writes only the VariantsReady condition.
package stages
