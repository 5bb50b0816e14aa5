package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// helpFunc returns a program's output for args plus --help. Help is the only description of the commands that every
// release provides.
type helpFunc func(args ...string) (string, error)

func helpOf(ctx context.Context, dir string, program ...string) helpFunc {
	return func(args ...string) (string, error) {
		command := exec.CommandContext(ctx, program[0], slices.Concat(program[1:], args, []string{"--help"})...)
		command.Dir = dir
		out, err := command.CombinedOutput()
		return string(out), err
	}
}

func (r *report) programs(ctx context.Context, old, current string) error {
	for _, c := range []struct {
		source        string // in cmd, if the release has the command
		path, current []string
	}{
		{"wheel", []string{"wheel"}, []string{"bin/wheel"}},
		{"agent", []string{"agent"}, []string{"bin/agent"}},
		{"hub", []string{"hub"}, []string{"bin/hub"}},
		{"hub/dashboard.go", []string{"hub", "dashboard"}, []string{"bin/hub"}},
		{"function-runner", []string{"function-runner"}, []string{"go", "run", "./cmd/function-runner"}},
	} {
		if _, err := os.Stat(filepath.Join(old, "cmd", c.source)); os.IsNotExist(err) {
			continue
		}
		if err := r.command(c.path, helpOf(ctx, current, filepath.Join(old, "bin", c.path[0])), helpOf(ctx, current, c.current...)); err != nil {
			return err
		}
	}
	return nil
}

// command compares a command and its subcommands. path starts with the program's name.
func (r *report) command(path []string, old, current helpFunc) error {
	where, args := strings.Join(path, " "), path[1:]
	text, err := old(args...)
	before := parseHelp(text)
	if err != nil || len(before.flags) == 0 {
		return fmt.Errorf("%s --help of the release lists no flags (error: %v): %s", where, err, text)
	}
	text, err = current(args...)
	after := parseHelp(text)
	// For an unknown subcommand, Cobra prints the help of its parent.
	if err != nil || len(before.names) > 0 && !slices.Contains(after.names, path[len(path)-1]) {
		r.addf(where, "removed")
		return nil
	}
	for _, alias := range missing(before.names, after.names) {
		r.addf(where, "alias %s removed", alias)
	}
	for name, oldFlag := range before.flags {
		newFlag, listed := after.flags[name]
		if !listed { // it may be hidden
			if text, err := current(append(slices.Clone(args), "--"+name+"=0")...); err != nil && !strings.Contains(text, "invalid argument") {
				r.addf(where, "flag --%s removed", name)
			}
		} else if oldFlag.Type != newFlag.Type || oldFlag.Default != newFlag.Default || oldFlag.Short != "" && oldFlag.Short != newFlag.Short {
			r.addf(where, "flag --%s changed from %+v to %+v", name, oldFlag, newFlag)
		}
	}
	for _, name := range before.subcommands {
		if err := r.command(append(slices.Clone(path), name), old, current); err != nil {
			return err
		}
	}
	return nil
}

type help struct {
	names, subcommands []string
	flags              map[string]flagUsage
}

type flagUsage struct{ Short, Type, Default string }

var (
	flagLine    = regexp.MustCompile(`(?m)^ +(?:-(\w), )?--?([\w-]+)(?: (\S+))?  .*?(?:\(default (.*)\))?$`)
	nameLine    = regexp.MustCompile(`(?m)--help +help for (\S+)$|^Aliases:\n  (.*)`)
	commandList = regexp.MustCompile(`Commands:\n((?:  \S.*\n)+)`)
)

// parseHelp reads the output of Cobra or of package flag.
func parseHelp(text string) help {
	text = strings.ReplaceAll(text, "\n    \t", "  ")
	parsed := help{flags: map[string]flagUsage{}}
	for _, match := range flagLine.FindAllStringSubmatch(text, -1) {
		parsed.flags[match[2]] = flagUsage{match[1], match[3], match[4]}
	}
	for _, match := range nameLine.FindAllStringSubmatch(text, -1) {
		parsed.names = append(parsed.names, strings.Split(match[1]+match[2], ", ")...)
	}
	for _, match := range commandList.FindAllStringSubmatch(text, -1) {
		for line := range strings.Lines(match[1]) {
			parsed.subcommands = append(parsed.subcommands, strings.Fields(line)[0])
		}
	}
	return parsed
}
