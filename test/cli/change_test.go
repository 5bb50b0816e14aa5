package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"k8s.io/client-go/tools/clientcmd"

	"wheelwright.dev/wheelwright/fleet/apply"
)

var (
	pageCommand  = regexp.MustCompile(`(?m)^    \$ (.*)\n((?:    (?:[^$].*|)\n)*)`)
	age          = regexp.MustCompile(`\b\d+m?\d*s\b`)
	progressLine = regexp.MustCompile(`(?m)^ *… .* so far\)\n|^ *[✓✗] waiting for .*\n`)
)

// testChangeGuide runs every command of docs/change.md against the fleet in folder, and compares its output with the
// documented output.
func testChangeGuide(t *testing.T, folder string) {
	t.Helper()
	page, err := os.ReadFile("../../docs/change.md")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.CopyFS(filepath.Join(dir, "examples/change"), os.DirFS("../../examples/change")); err != nil {
		t.Fatal(err)
	}
	kubeconfig := inNamespace(t, filepath.Join(folder, "kubeconfig"), "team")
	shell := func(command string) string {
		if file, isApply := strings.CutPrefix(command, "kubectl apply -f "); isApply { // kubectl may not be installed
			applyFile(t, kubeconfig, filepath.Join(dir, file))
			return ""
		}
		cmd := exec.CommandContext(suiteCtx, "sh", "-c", command)
		cmd.Dir = dir
		cmd.Env = append(os.Environ(), "KUBECONFIG="+kubeconfig, "PATH="+binDir+":"+os.Getenv("PATH"))
		out, err := cmd.CombinedOutput()
		if err != nil {
			return string(out) + err.Error()
		}
		return string(out)
	}
	commands := pageCommand.FindAllStringSubmatch(string(page), -1)
	if len(commands) < 20 {
		t.Fatalf("the page has %d commands", len(commands))
	}
	for _, command := range commands {
		want := strings.ReplaceAll(strings.TrimSpace(regexp.MustCompile(`(?m)^    `).ReplaceAllString(command[2], "")), "\n\n", "\n")
		got := age.ReplaceAllString(strings.TrimSpace(progressLine.ReplaceAllString(shell(command[1]), "")), "1s")
		if !matchesOutput(got, want) {
			t.Fatalf("$ %s\ngot:\n%s\nwant:\n%s", command[1], got, want)
		}
	}
}

// matchesOutput reports whether got matches want, in which a … line matches zero or more lines. The number of
// progress lines varies, because a change can complete before the watch starts.
func matchesOutput(got, want string) bool {
	pattern := "^"
	for line := range strings.Lines(want + "\n") {
		if line == "…\n" {
			pattern += `(.*\n)*`
		} else {
			pattern += regexp.QuoteMeta(strings.TrimSuffix(line, "\n")) + ` *\n`
		}
	}
	return regexp.MustCompile(pattern + "$").MatchString(got + "\n")
}

func TestMatchesOutput(t *testing.T) {
	for name, c := range map[string]struct {
		got, want string
		matches   bool
	}{
		"Equal":       {"a\nb", "a\nb", true},
		"Nothing":     {"", "", true},
		"ManyLines":   {"x\ny\na", "…\na", true},
		"NoLines":     {"a", "…\na", true},
		"OtherEnd":    {"x\nb", "…\na", false},
		"MoreLines":   {"a\nb", "a", false},
		"PartOfALine": {"xa", "…\na", false},
	} {
		t.Run(name, func(t *testing.T) {
			if matchesOutput(c.got, c.want) != c.matches {
				t.Errorf("matchesOutput(%q, %q) = %v, want %v", c.got, c.want, !c.matches, c.matches)
			}
		})
	}
}

// inNamespace copies a kubeconfig, sets the namespace of all its contexts, and returns the path of the copy.
func inNamespace(t *testing.T, file, namespace string) string {
	t.Helper()
	config, err := clientcmd.LoadFromFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, context := range config.Contexts {
		context.Namespace = namespace
	}
	path := filepath.Join(t.TempDir(), "kubeconfig")
	if err := clientcmd.WriteToFile(*config, path); err != nil {
		t.Fatal(err)
	}
	return path
}

func applyFile(t *testing.T, kubeconfig, file string) {
	t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	objects, err := apply.Path(file)
	if err == nil {
		err = apply.Objects(t.Context(), config, objects)
	}
	if err != nil {
		t.Fatal(err)
	}
}
