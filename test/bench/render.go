package main

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"time"

	"golang.org/x/sync/errgroup"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/render"
)

// The render counts are high enough to include the replacement of workers and CUE contexts, as in an agent.
var (
	warmRenders     = rounds(3000, 30)
	coldRenders     = rounds(200, 2)
	parallelRenders = rounds(4000, 40)
	renderWarmUp    = rounds(200, 10)
)

// rendering measures renders, including the round trip to a worker. It compares them with plain CUE evaluation and with
// cold compilation, and one worker with one per CPU.
func rendering(ctx context.Context) ([]record, error) {
	evaluator := evaluate.New(evaluate.Options{Size: 1})
	defer evaluator.Close()
	if err := sameAsFloor(ctx, evaluator); err != nil {
		return nil, err
	}
	warm, bare, err := timeWarmRenders(ctx, evaluator)
	if err != nil {
		return nil, err
	}
	cold, err := timeColdRenders()
	if err != nil {
		return nil, err
	}
	serial, err := rate(ctx, 1)
	if err != nil {
		return nil, err
	}
	parallel, err := rate(ctx, runtime.GOMAXPROCS(0))
	if err != nil {
		return nil, err
	}
	return []record{
		measured("render-warm", percentile(warm, 50), "ms").withFloor(percentile(bare, 50), "CUE alone").atMostTimes(1.5),
		measured("render-warm-p99", percentile(warm, 99), "ms").withFloor(percentile(bare, 99), "CUE alone"),
		measured("render-cold", percentile(cold, 50), "ms").withBaseline(percentile(warm, 50), "a warm render"),
		measured("render-parallel", parallel, "/s").withBaseline(serial, "one worker").atLeastTimes(1.5),
	}, nil
}

// sameAsFloor checks that the floor produces the same objects.
func sameAsFloor(ctx context.Context, evaluator *evaluate.Evaluator) error {
	floor, err := newBareCUE()
	if err != nil {
		return err
	}
	if err := floor.prepare(); err != nil {
		return err
	}
	work, err := webservice(1)
	if err != nil {
		return err
	}
	got, err := evaluator.Render(ctx, work)
	if err != nil {
		return err
	}
	deployment, service, err := floor.evaluate(1)
	if err != nil {
		return err
	}
	for i, text := range [][]byte{deployment, service} {
		var want map[string]any
		if err := utiljson.Unmarshal(text, &want); err != nil {
			return err
		}
		if !reflect.DeepEqual(got.Objects[i].Object.Object, want) {
			return fmt.Errorf("the floor differs from the rendering: %s and %v", text, got.Objects[i].Object.Object)
		}
	}
	return nil
}

// timeWarmRenders alternates renders with the floor, so that other load affects both.
func timeWarmRenders(ctx context.Context, evaluator *evaluate.Evaluator) (warm, bare []time.Duration, err error) {
	floor, err := newBareCUE()
	if err != nil {
		return nil, nil, err
	}
	for n := range renderWarmUp + warmRenders {
		work, err := webservice(n)
		if err != nil {
			return nil, nil, err
		}
		if err := floor.prepare(); err != nil {
			return nil, nil, err
		}
		start := time.Now()
		if _, err := evaluator.Render(ctx, work); err != nil {
			return nil, nil, err
		}
		floorStart := time.Now()
		if _, _, err := floor.evaluate(n); err != nil {
			return nil, nil, err
		}
		if n >= renderWarmUp {
			warm, bare = append(warm, floorStart.Sub(start)), append(bare, time.Since(floorStart))
		}
	}
	return warm, bare, nil
}

// timeColdRenders compiles the definitions for each render, in this process.
func timeColdRenders() ([]time.Duration, error) {
	var durations []time.Duration
	for n := range coldRenders {
		work, err := webservice(n)
		if err != nil {
			return nil, err
		}
		start := time.Now()
		compiler := render.NewCompiler()
		request := render.Request{Type: work.Type, Properties: work.Properties, Context: work.Context}
		if request.Component, err = compiler.Component(work.Definition); err != nil {
			return nil, err
		}
		for _, trait := range work.Traits {
			compiled, err := compiler.Trait(trait.Definition)
			if err != nil {
				return nil, err
			}
			request.Traits = append(request.Traits, render.AppliedTrait{Type: trait.Type, Definition: compiled, Properties: trait.Properties})
		}
		if _, err := render.Render(request); err != nil {
			return nil, err
		}
		durations = append(durations, time.Since(start))
	}
	return durations, nil
}

// rate returns the renders per second with the given number of workers.
func rate(ctx context.Context, workers int) (float64, error) {
	evaluator := evaluate.New(evaluate.Options{Size: workers})
	defer evaluator.Close()
	renderBatch := func(renders int) error {
		group, ctx := errgroup.WithContext(ctx)
		group.SetLimit(2 * workers)
		for n := range renders {
			group.Go(func() error {
				work, err := webservice(n)
				if err != nil {
					return err
				}
				_, err = evaluator.Render(ctx, work)
				return err
			})
		}
		return group.Wait()
	}
	if err := renderBatch(renderWarmUp * workers); err != nil {
		return 0, err
	}
	start := time.Now()
	if err := renderBatch(parallelRenders); err != nil {
		return 0, err
	}
	took := time.Since(start)
	if took <= 0 {
		return 0, errors.New("the clock did not advance")
	}
	return float64(parallelRenders) / took.Seconds(), nil
}
