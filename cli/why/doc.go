// Package why explains in one sentence why an object is not healthy, and suggests a next step. Start at Gather and Explain for
// Components. application.go and change.go cover the hub's kinds.
package why
