package kind

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
)

// tools maps each required program to its installation hint.
var tools = map[string]string{
	"docker":     "see https://docs.docker.com/engine/install",
	"clusteradm": "run 'go install open-cluster-management.io/clusteradm/cmd/clusteradm@v1.3.1'",
}

// runner runs a command and returns what it prints.
type runner func(ctx context.Context, command []string) ([]byte, error)

// check reports all missing prerequisites together.
func check(ctx context.Context, find func(string) (string, error), run runner) error {
	var missing []error
	for _, name := range []string{"docker", "clusteradm"} {
		if _, err := find(name); err != nil {
			missing = append(missing, fmt.Errorf("a fleet of kind clusters needs %s, which is not installed: %s", name, tools[name]))
		}
	}
	if len(missing) > 0 {
		return errors.Join(missing...)
	}
	if _, err := run(ctx, []string{"docker", "info"}); err != nil {
		return fmt.Errorf("a fleet of kind clusters needs a running Docker, start it: %w", err)
	}
	return nil
}

// run executes a command. Errors name only the program and its verb, because arguments may contain tokens.
func run(ctx context.Context, command []string) ([]byte, error) {
	var output, stderr bytes.Buffer
	program := exec.CommandContext(ctx, command[0], command[1:]...)
	program.Stdout, program.Stderr = &output, &stderr
	if err := program.Run(); err != nil {
		return nil, fmt.Errorf("%s %s: %w: %s", command[0], command[1], err, strings.TrimSpace(stderr.String()))
	}
	return output.Bytes(), nil
}
