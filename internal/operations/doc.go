// Package operations implements undo, pause, resume, history and uninstall for the command line and the dashboard. It is an ordinary
// client of the hub, and never forces a gate. Start with Subject, which resolves the name that a user gives, and then the methods of
// Operator.
package operations
