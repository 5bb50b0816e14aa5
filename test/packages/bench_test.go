// Package packages_test compares the speed of wheel pkg with the baseline release, in BenchmarkAgainstRelease.
package packages_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/test/internal/released"
)

const (
	kptfile  = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\n  annotations:\n    config.kubernetes.io/local-config: \"true\"\n"
	pipeline = `pipeline:
  mutators:
  - image: gcr.io/kpt-fn/set-namespace:v0.4.1
    configMap: {namespace: shop}
  - image: gcr.io/kpt-fn/set-labels:v0.2.0
    configMap: {team: web}
`
	deployment = `---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web-%[1]d
spec:
  replicas: 1 # group %[2]d
  selector:
    matchLabels:
      app: web-%[1]d
  template:
    metadata:
      labels:
        app: web-%[1]d
    spec:
      containers:
      - name: web
        image: web:%[3]d
`
	perFile = 10
)

// BenchmarkAgainstRelease reports the processor time of each command, with its worker processes. Both sides change the same objects:
// one in twenty, or all. WHEEL and RELEASED_WHEEL name programs that are built already.
func BenchmarkAgainstRelease(b *testing.B) {
	programs := map[string]string{"now": os.Getenv("WHEEL"), "release": os.Getenv("RELEASED_WHEEL")}
	if programs["now"] == "" {
		programs["now"] = filepath.Join(b.TempDir(), "wheel")
		if _, err := released.Go(b.Context(), "../..", "build", "-o", programs["now"], "./cmd/wheel"); err != nil {
			b.Fatal(err)
		}
	}
	if programs["release"] == "" {
		dir, err := released.Checkout(b.Context(), "../..", released.Baseline)
		if err != nil {
			b.Fatal(err)
		}
		programs["release"] = filepath.Join(dir, "bin", "wheel")
	}
	for _, objects := range []int{1000, 10000} {
		for _, c := range []struct {
			name, kptfile string
			every         int
		}{{"plain", kptfile, 20}, {"pipeline", kptfile + pipeline, 20}, {"all_changed", kptfile + pipeline, 1}} {
			b.Run(fmt.Sprintf("%d/%s", objects, c.name), func(b *testing.B) {
				seconds := map[string]float64{}
				for b.Loop() {
					for name, program := range programs {
						dir := b.TempDir()
						generate(b, filepath.Join(dir, "v1"), c.kptfile, objects, c.every, 1)
						generate(b, filepath.Join(dir, "v2"), c.kptfile, objects, c.every, 2)
						seconds["clone-"+name] += run(b, dir, program, "pkg", "clone", "v1", "mine")
						run(b, dir, "sh", "-c", "sed -i.old 's/replicas: 1 # group 0$/replicas: 3 # group 0/' mine/*.yaml && rm mine/*.old")
						seconds["upgrade-"+name] += run(b, dir, program, "pkg", "upgrade", "mine", "--from", "v1", "--to", "v2")
						seconds["render-"+name] += run(b, dir, program, "pkg", "render", "v1")
					}
				}
				b.ReportMetric(0, "ns/op")
				for name, total := range seconds {
					b.ReportMetric(total/float64(b.N), name+"-s")
				}
			})
		}
	}
}

func generate(b *testing.B, dir, kptfile string, objects, every, version int) {
	files := map[string]string{"Kptfile": kptfile}
	for i := range objects {
		image := 1
		if i%every == 0 {
			image = version
		}
		files[fmt.Sprintf("web-%d.yaml", i/perFile)] += fmt.Sprintf(deployment, i, i%every, image)
	}
	if err := os.Mkdir(dir, 0o755); err != nil {
		b.Fatal(err)
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(strings.TrimPrefix(text, "---\n")), 0o644); err != nil {
			b.Fatal(err)
		}
	}
}

// run returns the processor time of a command in seconds.
func run(b *testing.B, dir, program string, args ...string) float64 {
	command := exec.CommandContext(b.Context(), program, args...)
	command.Dir = dir
	if out, err := command.CombinedOutput(); err != nil {
		b.Fatalf("%s: %v\n%s", command, err, out)
	}
	return (command.ProcessState.UserTime() + command.ProcessState.SystemTime()).Seconds()
}
