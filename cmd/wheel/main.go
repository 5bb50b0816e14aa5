// Command wheel is Wheelwright's command line. Start at commands.Run, in internal/wheel.
package main

import (
	"os"

	"wheelwright.dev/wheelwright/internal/platform/workers"
	"wheelwright.dev/wheelwright/internal/wheel/commands"
)

func main() {
	workers.Serve()
	os.Exit(commands.Run())
}
