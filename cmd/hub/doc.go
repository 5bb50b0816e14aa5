// Command hub runs Wheelwright's controllers on an OCM hub, or the team dashboard as "hub dashboard". Start at run in main.go, which
// calls hub.Setup.
package main
