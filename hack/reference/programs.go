package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/internal/component/builtin"
)

// output runs a program of bin without a kubeconfig, so that nothing on this machine shows in the reference.
func output(command ...string) (string, error) {
	run := exec.Command(filepath.Join("bin", command[0]), command[1:]...)
	run.Env = []string{"KUBECONFIG=" + os.DevNull}
	var stderr strings.Builder
	run.Stderr = &stderr
	out, err := run.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w (run 'make build' first): %s%s", run, err, out, &stderr)
	}
	if len(out) == 0 { // the flag package prints its help there
		return stderr.String(), nil
	}
	return string(out), nil
}

var commandList = regexp.MustCompile(`Commands:\n((?:  \S.*\n)+)`)

func commands() (*page, error) {
	p := newPage("Commands")
	p.text("All commands and flags of `wheel`, and the flags of the hub and the agent.")
	for _, program := range [][]string{{"wheel"}, {"hub"}, {"hub", "dashboard"}, {"agent"}} {
		if err := describe(p, program); err != nil {
			return nil, err
		}
	}
	return p, nil
}

func describe(p *page, command []string) error {
	help, err := output(append(slices.Clone(command), "--help")...)
	if err != nil {
		return err
	}
	p.heading(strings.Join(command, " "))
	text, _, _ := strings.Cut(help, "\nUse \"")
	p.code("text", text)
	for _, list := range commandList.FindAllStringSubmatch(help, -1) {
		for line := range strings.Lines(list[1]) {
			if name := strings.Fields(line)[0]; name != "help" && name != "completion" {
				if err := describe(p, append(slices.Clone(command), name)); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

var columnGap = regexp.MustCompile(` {3,}`)

func builtinTypes() (*page, error) {
	p := newPage("Built-in types")
	p.text("The properties of the built-in component and trait types, as `wheel schema` prints them.")
	for _, kind := range []string{builtin.Component, builtin.Trait} {
		for _, name := range builtin.Names(kind) {
			schema, err := output("wheel", "schema", name)
			if err != nil {
				return nil, err
			}
			found, _ := builtin.Find(kind, name)
			p.heading(fmt.Sprintf("%s (%s)", name, kind))
			p.text(cell(builtin.Summary(found.Definition)))
			var rows [][]string
			for line := range strings.Lines(schema) {
				row := columnGap.Split(line, -1)
				for i := range row {
					row[i] = cell(row[i])
				}
				rows = append(rows, row)
			}
			p.table(rows[0], rows[1:])
		}
	}
	return p, nil
}

func charts() (*page, error) {
	p := newPage("Chart values")
	p.text("The values of the Helm charts, with their defaults.")
	files, err := filepath.Glob("manifests/charts/*/values.yaml")
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		values, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		p.heading(filepath.Base(filepath.Dir(file)))
		p.code("yaml", string(values))
	}
	return p, nil
}
