package kpt

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	kyaml "sigs.k8s.io/kustomize/kyaml/yaml"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/kptfile"
	"wheelwright.dev/wheelwright/hub/packages/render"
	"wheelwright.dev/wheelwright/shared/worker"
)

// Every example and test of the catalog that needs only built-in functions has the values and comments that the catalog expects, or fails where the
// catalog's function reports an error.
func TestCatalogExamples(t *testing.T) {
	root := checkout(t, "CATALOG")
	workers := function.NewWorkers(worker.Options{})
	defer workers.Close()
	runtime, count := function.Builtin{Workers: workers}, 0
	for _, pattern := range []string{"examples/*", "tests/*/*", "tests/*/*/*"} {
		folders, err := filepath.Glob(filepath.Join(root, pattern, ".expected"))
		if err != nil {
			t.Fatal(err)
		}
		for _, folder := range folders {
			folder = filepath.Dir(folder)
			name := strings.TrimPrefix(folder, root+"/")
			step := readEvalStep(t, folder)
			if !usesOnly(t, runtime, folder, step) {
				continue
			}
			count++
			t.Run(name, func(t *testing.T) { compareExample(t, runtime, folder, step) })
		}
	}
	if count < 40 {
		t.Errorf("CATALOG must name a checkout of kpt's function catalog: %d examples are in %s", count, root)
	}
	t.Logf("%d examples use only built-in functions", count)
}

// evalStep is the function that an example runs with "kpt fn eval".
type evalStep struct {
	Image      string            `json:"image"`
	ConfigPath string            `json:"configPath,omitempty"`
	ConfigMap  map[string]string `json:"configMap,omitempty"`
}

var (
	imageFlag  = regexp.MustCompile(`\s(?:--image|-i) (\S+)`)
	configFlag = regexp.MustCompile(`--fn-config (\S+)`)
	argument   = regexp.MustCompile(`\s(\w[\w-]*)=(?:'([^']*)'|"\$\(cat (\S+)\)"|(\S+))`)
)

// readEvalStep returns the function of an example, or nil if the example renders its Kptfile. Scripts are read, not run.
func readEvalStep(t *testing.T, folder string) *evalStep {
	t.Helper()
	var config struct {
		Image string            `json:"image"`
		Args  map[string]string `json:"args"`
	}
	if err := yaml.Unmarshal([]byte(readOptional(t, folder, ".expected/config.yaml")), &config); err != nil {
		t.Fatal(err)
	}
	if config.Image != "" {
		return &evalStep{Image: config.Image, ConfigMap: config.Args}
	}
	script := readOptional(t, folder, ".expected/exec.sh")
	images := imageFlag.FindAllStringSubmatch(script, -1)
	if len(images) == 0 {
		return nil
	}
	step := &evalStep{Image: images[len(images)-1][1], ConfigMap: map[string]string{}}
	if path := configFlag.FindStringSubmatch(script); path != nil {
		step.ConfigPath = path[1]
	}
	_, arguments, _ := strings.Cut(script, " -- ")
	for _, match := range argument.FindAllStringSubmatch(" "+arguments, -1) {
		step.ConfigMap[match[1]] = match[2] + match[4]
		if match[3] != "" {
			step.ConfigMap[match[1]] = readOptional(t, folder, match[3])
		}
	}
	return step
}

func readOptional(t *testing.T, folder, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(folder, name))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	return string(text)
}

// usesOnly reports whether the example has functions, and the runtime has them all.
func usesOnly(t *testing.T, runtime function.Runtime, folder string, step *evalStep) bool {
	t.Helper()
	var steps []kptfile.Function
	if step != nil {
		steps = append(steps, kptfile.Function{Image: step.Image})
	} else if text := readOptional(t, folder, content.KptfileName); text != "" {
		if read, err := kptfile.Read(content.Files{content.KptfileName: text}); err == nil {
			steps = slices.Concat(read.Pipeline.Mutators, read.Pipeline.Validators)
		}
	}
	return len(steps) > 0 && !slices.ContainsFunc(steps, func(step kptfile.Function) bool {
		_, err := runtime.GetRunner(t.Context(), step)
		return errors.Is(err, function.ErrNotFound)
	})
}

func compareExample(t *testing.T, runtime function.Runtime, folder string, step *evalStep) {
	files, want := read(t, folder), patched(t, folder)
	if strings.Contains(readOptional(t, folder, ".expected/exec.sh"), "kpt pkg init") {
		files[content.ContextFile] = function.NewContext("example")
	}
	if step != nil { // the step is the only pipeline
		const empty = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: eval}\n"
		for _, name := range files.Paths() {
			if filepath.Base(name) == content.KptfileName {
				files[name], want[name] = empty, empty
			}
		}
		delete(want, content.KptfileName)
		text, err := yaml.Marshal([]*evalStep{step})
		if err != nil {
			t.Fatal(err)
		}
		files[content.KptfileName] = empty + "pipeline:\n  mutators:\n  " + strings.ReplaceAll(string(text), "\n", "\n  ")
	}
	rendered, _, err := render.Render(t.Context(), files, runtime)
	fails := strings.Contains(readOptional(t, folder, ".expected/config.yaml"), "exitCode: 1") ||
		strings.Contains(readOptional(t, folder, ".expected/results.yaml"), "severity: error")
	if fails != (err != nil) {
		t.Fatalf("the catalog's function fails: %v; the error here: %v", fails, err)
	}
	if fails {
		return
	}
	if step != nil {
		delete(rendered, content.KptfileName)
	}
	if diff := cmp.Diff(values(t, want), values(t, rendered)) + cmp.Diff(comments(t, want), comments(t, rendered)); diff != "" {
		t.Errorf("(-catalog +built-in):\n%s", diff)
	}
}

// comments returns the comments at the ends of lines, with their files and values.
func comments(t *testing.T, files content.Files) (found []string) {
	t.Helper()
	resources, err := files.Resources()
	if err != nil {
		t.Fatal(err)
	}
	var visit func(file string, node *kyaml.Node)
	visit = func(file string, node *kyaml.Node) {
		if node.LineComment != "" {
			found = append(found, file+": "+node.Value+" "+node.LineComment)
		}
		for _, part := range node.Content {
			visit(file, part)
		}
	}
	for _, resource := range resources {
		visit(resource.File, resource.YNode())
	}
	slices.Sort(found)
	return found
}
