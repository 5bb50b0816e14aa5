package vald

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/hub/vald"
)

// readEnvironment reads NAME=value lines like a container runtime: everything after the first = is the value, including
// quotes. It skips empty lines and comments, and tolerates a byte order mark, CR line endings, "export" and spaces
// around the =. An empty file name yields no variables.
func readEnvironment(file string) (variables map[string]string, warnings []string, err error) {
	if file == "" {
		return nil, nil, nil
	}
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, nil, fmt.Errorf("reading the environment: %w", err)
	}
	text := strings.NewReplacer("\ufeff", "", "\r\n", "\n", "\r", "\n").Replace(string(content))
	if strings.ContainsRune(text, 0) {
		return nil, nil, fmt.Errorf("%s is UTF-16 or binary: save it as UTF-8", file)
	}
	variables = map[string]string{}
	number := 0
	for line := range strings.Lines(text) {
		number++
		if line = strings.TrimSpace(line); line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		name, value, ok := strings.Cut(line, "=")
		if !ok {
			return nil, nil, fmt.Errorf("%s:%d must have the form NAME=value", file, number)
		}
		name, value = strings.TrimSpace(name), strings.TrimSpace(value)
		if words := strings.Fields(name); len(words) == 2 && words[0] == "export" {
			name = words[1]
		}
		if !slices.Contains(vald.Variables(), name) {
			warnings = append(warnings, fmt.Sprintf("%s:%d: %s is not a Vald setting", file, number, name))
		}
		variables[name] = value
	}
	return variables, warnings, nil
}
