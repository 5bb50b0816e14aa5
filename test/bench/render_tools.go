package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"wheelwright.dev/wheelwright/fleet/build"
)

// workload is a Deployment and its Service. NAME stands for their name.
const workload = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: NAME
spec:
  replicas: 2
  selector:
    matchLabels:
      app: NAME
  template:
    metadata:
      labels:
        app: NAME
    spec:
      containers:
      - name: web
        image: web:1
        ports:
        - containerPort: 80
---
apiVersion: v1
kind: Service
metadata:
  name: NAME
spec:
  selector:
    app: NAME
  ports:
  - port: 80
`

// comparison is an input that wheel render and another tool both take.
type comparison struct {
	name    string
	tool    []string
	objects int
	files   map[string]string
}

func chartComparison(objects int) comparison {
	template := fmt.Sprintf("{{- range $i := until %d }}\n---\n%s{{- end }}\n", objects/2, strings.ReplaceAll(workload, "NAME", "web-{{ $i }}"))
	return comparison{"render-chart", []string{"helm", "template"}, objects, map[string]string{
		"Chart.yaml": "apiVersion: v2\nname: large\nversion: 1.0.0\n", "templates/all.yaml": template,
	}}
}

func kustomizationComparison(objects int) comparison {
	files := map[string]string{"kustomization.yaml": "namespace: shop\nimages:\n- {name: web, newTag: '2'}\nresources:\n"}
	for i := range objects / 2 {
		name := fmt.Sprintf("web-%d", i)
		files[name+".yaml"] = strings.ReplaceAll(workload, "NAME", name)
		files["kustomization.yaml"] += "- " + name + ".yaml\n"
	}
	return comparison{"render-kustomization", []string{"kustomize", "build"}, objects, files}
}

// compareRenderWithTools compares the processor time of wheel render with that of helm and kustomize, if they are on the PATH.
func compareRenderWithTools(ctx context.Context) (results []record, err error) {
	for _, compared := range []comparison{chartComparison(rounds(10000, 20)), kustomizationComparison(rounds(1000, 20))} {
		if _, err := exec.LookPath(compared.tool[0]); err != nil {
			fmt.Fprintf(os.Stderr, "Skipping %s: %s is not on the PATH.\n", compared.name, compared.tool[0])
			continue
		}
		result, err := compared.measure(ctx)
		if err != nil {
			return results, err
		}
		results = append(results, result)
	}
	return results, nil
}

func (c comparison) measure(ctx context.Context) (record, error) {
	binaries, err := build.Wheelwright(ctx, os.Stderr)
	if err != nil {
		return record{}, err
	}
	dir, err := os.MkdirTemp("", "wheelwright-bench-")
	if err != nil {
		return record{}, err
	}
	defer os.RemoveAll(dir)
	for name, text := range c.files {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755); err != nil {
			return record{}, err
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			return record{}, err
		}
	}
	var times [2][]time.Duration
	for range rounds(3, 1) { // alternate, so that other load affects both
		for i, command := range [][]string{{filepath.Join(binaries, "wheel"), "render"}, c.tool} {
			used, err := c.run(exec.CommandContext(ctx, command[0], command[1], dir))
			if err != nil {
				return record{}, err
			}
			times[i] = append(times[i], used)
		}
	}
	return measured(c.name, percentile(times[0], 50), "ms").withBaseline(percentile(times[1], 50), strings.Join(c.tool, " ")).atMostTimes(1.5).
		withNote(fmt.Sprintf("processor time for %d objects", c.objects)), nil
}

// run returns the processor time of a command, with that of the workers that it has waited for.
func (c comparison) run(command *exec.Cmd) (time.Duration, error) {
	var stderr strings.Builder
	command.Stderr = &stderr
	out, err := command.Output()
	if err != nil {
		return 0, fmt.Errorf("%s: %w: %s", command, err, &stderr)
	}
	if count := bytes.Count(out, []byte("\nkind: ")); count != c.objects {
		return 0, fmt.Errorf("%s printed %d objects, not %d", command, count, c.objects)
	}
	return command.ProcessState.UserTime() + command.ProcessState.SystemTime(), nil
}
