package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/test/internal/released"
)

// report collects incompatible changes.
type report []string

func (r *report) addf(where, format string, args ...any) {
	*r = append(*r, where+": "+fmt.Sprintf(format, args...))
}

func main() {
	from := flag.String("from", released.Latest, "Commit or tag of the release.")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, *from); err != nil {
		fmt.Fprintln(os.Stderr, "compat:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, from string) error {
	current, err := build.Root()
	if err != nil {
		return err
	}
	old, err := released.Checkout(ctx, current, from)
	if err != nil {
		return err
	}
	if _, err := build.Wheelwright(ctx, os.Stderr); err != nil {
		return err
	}
	var findings report
	err = errors.Join(findings.crds(old, current), findings.charts(old, current), findings.programs(ctx, old, current), findings.goAPI(ctx, old, current))
	slices.Sort(findings)
	for _, change := range findings {
		fmt.Println(change)
	}
	if len(findings) > 0 {
		return errors.Join(err, fmt.Errorf("these changes break users of release %s: keep the old form beside the new one", from))
	}
	if err == nil {
		fmt.Printf("CRDs, chart values, commands and Go API are compatible with release %s.\n", from)
	}
	return err
}
