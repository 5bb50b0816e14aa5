// Command compat fails if the checkout breaks an interface of a release: CRDs, chart values, commands and flags, or the exported Go API.
// Start with run in main.go.
package main
