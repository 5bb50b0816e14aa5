package main

import (
	"context"
	"fmt"
	"strings"
	"syscall"
	"time"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/merge"
	"wheelwright.dev/wheelwright/hub/packages/render"
)

const packagedDeployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web-%d
  labels:
    app: web
spec:
  replicas: 1 # one is enough here
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      containers:
      - name: web
        image: nginx:1
        ports:
        - containerPort: 80
`

const packagePipeline = `apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: web
pipeline:
  mutators:
  - image: set-namespace
    configMap: {namespace: shop}
  - image: set-labels
    configMap: {team: web}
  - image: set-annotations
    configMap: {owner: web}
`

func packageOf(objects int) content.Files {
	files := content.Files{"Kptfile": packagePipeline}
	for n := range objects {
		files[fmt.Sprintf("web-%d.yaml", n)] = fmt.Sprintf(packagedDeployment, n)
	}
	return files
}

// packageWork measures the processor time of rendering and merging packages. The floor is reading and writing the same objects.
func packageWork(ctx context.Context) ([]record, error) {
	small, large := packageOf(50), packageOf(1000)
	rendering, err := meanCPUTime(rounds(20, 1), func() error {
		_, _, err := render.Render(ctx, small, function.Builtin{})
		return err
	})
	if err != nil {
		return nil, err
	}
	floor, err := meanCPUTime(rounds(20, 1), func() error { return rewrite(small) })
	if err != nil {
		return nil, err
	}
	results := []record{measured("package-render-50", rendering, "ms").withFloor(floor, "reading and writing the objects").atMost(60)}
	floor, err = meanCPUTime(rounds(3, 1), func() error { return rewrite(large) })
	if err != nil {
		return results, err
	}
	for changed, goal := range map[int]float64{50: 300, 1000: 2000} {
		sides := merge.Sides{Base: large, Ours: content.Files{}, Theirs: content.Files{}}
		for name, text := range large {
			sides.Ours[name], sides.Theirs[name] = text, text
			var number int
			if _, err := fmt.Sscanf(name, "web-%d.yaml", &number); err == nil && number < changed {
				sides.Ours[name] = strings.Replace(text, "replicas: 1", "replicas: 3", 1)
				sides.Theirs[name] = strings.Replace(text, "nginx:1", "nginx:2", 1)
			}
		}
		merging, err := meanCPUTime(rounds(3, 1), func() error {
			_, conflicts, err := merge.Upgrade(sides, merge.Options{})
			if len(conflicts) > 0 {
				return fmt.Errorf("there are %d conflicts", len(conflicts))
			}
			return err
		})
		if err != nil {
			return results, err
		}
		results = append(results, measured(fmt.Sprintf("package-merge-%d", changed), merging, "ms").
			withFloor(floor, "reading and writing the objects").atMost(goal))
	}
	return results, nil
}

func rewrite(files content.Files) error {
	resources, err := content.Load(files)
	if err != nil {
		return err
	}
	_, err = files.Write(resources)
	return err
}

// meanCPUTime returns the mean CPU time of run, in milliseconds.
func meanCPUTime(runs int, run func() error) (float64, error) {
	if err := run(); err != nil { // warm-up
		return 0, err
	}
	before, err := ownProcessorTime()
	if err != nil {
		return 0, err
	}
	for range runs {
		if err := run(); err != nil {
			return 0, err
		}
	}
	after, err := ownProcessorTime()
	return float64((after - before).Microseconds()) / 1000 / float64(runs), err
}

func ownProcessorTime() (time.Duration, error) {
	var used syscall.Rusage
	err := syscall.Getrusage(syscall.RUSAGE_SELF, &used)
	return time.Duration(used.Utime.Nano() + used.Stime.Nano()), err
}
