// Package view builds the view models of the dashboard's pages from a state.State. It performs no I/O.
//
// Each page has a constructor. Start with NewMatrix or NewApplication; health.go has the health states that all pages
// share.
package view
