// Package terminal formats command line output: progress (Steps), tables (Table) and untrusted text (Clean).
package terminal
