package build

import (
	"context"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"time"

	"wheelwright.dev/wheelwright/internal/platform/goflags"
)

// quietPackages is how many packages are compiled without an announcement: these take seconds.
const quietPackages = 25

// target describes one `go build` invocation.
type target struct {
	name     string   // for messages: "the control plane"
	dir      string   // folder of the module
	packages []string // "./cmd/hub"
	flags    []string // in addition to goflags.Args
	env      []string // additional environment
	output   string   // file or folder
	retry    string   // the command that builds it again
}

// compile builds the target. It prints a single line for a small build, and otherwise an estimate and the progress.
func compile(ctx context.Context, out io.Writer, t target) error {
	show := startProgress(out, isTerminal(out), "looking up the sources of "+t.name)
	err := t.run(ctx, show)
	show.finish()
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("build %s: interrupted; what is compiled so far is kept: %w", t.name, ctx.Err())
	case err != nil:
		return fmt.Errorf("build %s: %w\nto try again: %s", t.name, err, t.retry)
	}
	fmt.Fprintf(out, "Built %s in %s.\n", t.name, show.elapsed())
	return nil
}

func (t target) run(ctx context.Context, show *progress) error {
	total, err := t.countStale(ctx, show)
	if err != nil {
		return err
	}
	cores, started := runtime.GOMAXPROCS(0), time.Now()
	expected := estimate(total, len(t.packages), cores)
	if total > quietPackages {
		show.printLine("Building %s: %d packages, %s on this machine. Later builds use the cache.", t.name, total, about(expected))
	}
	tool := goTool{dir: t.dir, env: t.env, onCompile: func(done int) {
		if done < total {
			show.set("compiled %d of %d packages (%s left)", done, total, about(remaining(expected, time.Since(started), done, total)))
		} else {
			show.set("compiled %d packages, linking", done)
		}
	}}
	args := t.args("build", "-v", "-o", t.output)
	_, err = tool.run(ctx, args...)
	return err
}

// countStale counts the packages that have to be compiled, after downloading their modules.
func (t target) countStale(ctx context.Context, show *progress) (int, error) {
	tool := goTool{dir: t.dir, env: t.env, onDownload: func(modules int) {
		show.set("downloaded %d Go modules", modules)
	}}
	list, err := tool.run(ctx, t.args("list", "-deps", "-f", "{{if .Stale}}{{.ImportPath}}{{end}}")...)
	return len(strings.Fields(list)), err
}

// args completes a go command with the flags and the packages. Of two equal flags, the last one applies.
func (t target) args(command ...string) []string {
	return slices.Concat(command, goflags.Args(), t.flags, t.packages)
}
