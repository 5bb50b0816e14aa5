// Command wheel is Wheelwright's command line.
package main

import (
	"os"

	"wheelwright.dev/wheelwright/cli/offline"
	"wheelwright.dev/wheelwright/internal/wheel/commands"
	"wheelwright.dev/wheelwright/internal/wheel/preview"
)

func main() {
	preview.ServeIfWorker()
	offline.ServeIfWorker()
	os.Exit(commands.Run())
}
