package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// tolerance is the allowed ratio of peak memory in the second half to the first. The allocator releases memory with a
// delay.
const tolerance = 1.15

func main() {
	evaluate.ServeIfWorker()
	renders := flag.Int("renders", 1_000_000, "Number of renders.")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, *renders); err != nil {
		fmt.Fprintln(os.Stderr, "soak:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, renders int) error {
	steps := terminal.NewSteps(os.Stderr)
	defer steps.Close()
	evaluator := evaluate.New(evaluate.Options{})
	defer evaluator.Close()
	measured := &memory{}
	start := time.Now()
	// The first tenth warms up caches and workers, and is not measured.
	for part := range parts {
		var peak *uint64
		switch {
		case part >= parts/10+(parts-parts/10)/2:
			peak = &measured.second
		case part >= parts/10:
			peak = &measured.first
		}
		err := steps.Run(fmt.Sprintf("renders up to %d", renders*(part+1)/parts), func() error {
			return measured.during(peak, func() error {
				return render(ctx, evaluator, renders*part/parts, renders*(part+1)/parts)
			})
		})
		if err != nil {
			return err
		}
	}
	const mebibyte = 1 << 20
	fmt.Printf("%d renders in %v, %.0f a second; peak memory in the first half %d MiB, in the second %d MiB\n",
		renders, time.Since(start).Round(time.Second), float64(renders)/time.Since(start).Seconds(), measured.first/mebibyte, measured.second/mebibyte)
	if float64(measured.second) > tolerance*float64(measured.first) {
		return errors.New("memory grows")
	}
	return nil
}

// parts is the number of batches, each reported and measured separately.
const parts = 20

func render(ctx context.Context, evaluator *evaluate.Evaluator, from, to int) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(4)
	for n := from; n < to && ctx.Err() == nil; n++ {
		group.Go(func() error { return renderOne(ctx, evaluator, n) })
	}
	return group.Wait()
}
