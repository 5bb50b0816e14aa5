// Package components prints the detail view of a Component. Start at PrintOne.
package components
