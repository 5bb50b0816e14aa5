// Package commands defines the commands of wheel. Each parses its flags, connects to clusters, calls the logic in cli or internal/wheel,
// and prints the result. Start at Run and rootCommand in root.go.
package commands
