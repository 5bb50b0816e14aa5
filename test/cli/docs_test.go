package cli

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"sigs.k8s.io/yaml"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

var (
	codeBlock  = regexp.MustCompile("(?ms)^ *```[a-z]*\n(.*?)^ *```")
	indented   = regexp.MustCompile(`(?m)^    ((?:bin/)?wheel .*)$`)
	inlineCode = regexp.MustCompile("`([^`\n]+)`")
	longFlag   = regexp.MustCompile(`--[a-z][a-z0-9-]+`)
	fieldPath  = regexp.MustCompile(`^(spec|status)(\.[a-zA-Z]+)+$`)
	subcommand = regexp.MustCompile(`(?m)^  ([a-z][a-z-]*) +[A-Z]`)
)

// externalNames lists the kubectl flags and the fields of third-party kinds that the docs mention.
var externalNames = []string{"--server-side", "status.phase", "status.observedGeneration", "status.details", "spec.phase", "status.version.kubernetes"}

// TestDocsMatchCommandsAndCRDs checks each documented command and flag against the help output and each field against
// the CRDs, and strictly decodes each example object.
func TestDocsMatchCommandsAndCRDs(t *testing.T) {
	pages, err := filepath.Glob("../../docs/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatal(pages, err)
	}
	usage := collectUsage(t)
	fields := crdFields(t)
	for _, name := range append(pages, "../../README.md") {
		content, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		text := strings.ReplaceAll(string(content), "\\\n", "")
		for _, block := range codeBlock.FindAllStringSubmatch(text, -1) {
			checkObjects(t, name, block[1])
			for line := range strings.Lines(block[1]) {
				checkCommand(t, name, usage, line)
			}
		}
		text = codeBlock.ReplaceAllString(text, "")
		for _, line := range indented.FindAllStringSubmatch(text, -1) {
			checkCommand(t, name, usage, line[1])
		}
		for _, span := range inlineCode.FindAllStringSubmatch(text, -1) {
			code := span[1]
			checkCommand(t, name, usage, code)
			switch {
			case slices.Contains(externalNames, code):
			case fieldPath.MatchString(code) && !fields[code]:
				t.Errorf("%s: no kind has the field %s", name, code)
			case strings.HasPrefix(code, "--") && !hasFlag(usage, longFlag.FindString(code)):
				t.Errorf("%s: no program has the flag %s", name, code)
			}
		}
	}
}

// checkCommand verifies that the wheel command in line, if any, and its flags exist.
func checkCommand(t *testing.T, page string, usage map[string]string, line string) {
	t.Helper()
	line, _, _ = strings.Cut(line, " #")
	line, _, _ = strings.Cut(line, " | ")
	_, arguments, ok := strings.Cut(" "+strings.ReplaceAll(strings.TrimSpace(line), "bin/wheel ", "wheel "), " wheel ")
	if !ok {
		return
	}
	for _, command := range resolveCommands(usage, "wheel", strings.Fields(arguments)) {
		if usage[command] == "" {
			t.Errorf("%s: there is no command %q", page, command)
			continue
		}
		for _, flag := range longFlag.FindAllString(arguments, -1) {
			if !hasFlag(map[string]string{command: usage[command]}, flag) {
				t.Errorf("%s: %s has no flag %s", page, command, flag)
			}
		}
	}
}

// resolveCommands returns the subcommands of command that words select. Alternatives such as pause|resume yield
// several.
func resolveCommands(usage map[string]string, command string, words []string) []string {
	if len(words) == 0 || strings.HasPrefix(words[0], "-") || !subcommand.MatchString(usage[command]) {
		return []string{command}
	}
	isLast := len(words) == 1 || strings.HasPrefix(words[1], "-")
	if isLast && usage[command+" "+words[0]] == "" && strings.Contains(usage[command], "]NAME [flags]") { // such as wheel why shop
		return []string{command}
	}
	var commands []string
	for _, word := range strings.Split(words[0], "|") {
		commands = append(commands, resolveCommands(usage, command+" "+word, words[1:])...)
	}
	return commands
}

func hasFlag(usage map[string]string, flag string) bool {
	pattern := regexp.MustCompile(`(?m)^  .*-` + strings.TrimPrefix(flag, "--") + `( |$)`)
	for _, text := range usage {
		if pattern.MatchString(text) {
			return true
		}
	}
	return false
}

// collectUsage returns the help output of each program and subcommand.
func collectUsage(t *testing.T) map[string]string {
	t.Helper()
	usage := map[string]string{}
	var visit func(command ...string)
	visit = func(command ...string) {
		text, _ := runProgram(t, command[0], append(slices.Clone(command[1:]), "--help")...)
		usage[strings.Join(command, " ")] = text
		_, list, _ := strings.Cut(text, "Commands:\n")
		list, _, _ = strings.Cut(list, "\nFlags:")
		for _, match := range subcommand.FindAllStringSubmatch(list, -1) {
			visit(append(slices.Clone(command), match[1])...)
		}
	}
	visit("wheel")
	visit("hub")
	visit("agent")
	return usage
}

// checkObjects strictly decodes the Wheelwright objects in a code block.
func checkObjects(t *testing.T, page, block string) {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := corev1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(packagev1alpha1.AddToScheme(scheme), changev1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	if err := valdv1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	decoder := serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDeserializer()
	for _, document := range strings.Split(block, "\n---\n") {
		var object struct{ APIVersion, Kind string }
		if yaml.Unmarshal([]byte(document), &object) != nil || !strings.Contains(object.APIVersion, "wheelwright.dev/") {
			continue
		}
		if _, _, err := decoder.Decode([]byte(document), nil, nil); err != nil {
			t.Errorf("%s: %v in\n%s", page, err, document)
		}
	}
}

// crdFields returns the paths of all CRD fields, without list indexes.
func crdFields(t *testing.T) map[string]bool {
	t.Helper()
	files, err := filepath.Glob("../../manifests/crds/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	fields := map[string]bool{}
	var walk func(path string, schema apiextensionsv1.JSONSchemaProps)
	walk = func(path string, schema apiextensionsv1.JSONSchemaProps) {
		fields[path] = true
		if schema.Items != nil {
			walk(path, *schema.Items.Schema)
		}
		for name, property := range schema.Properties {
			walk(strings.TrimPrefix(path+"."+name, "."), property)
		}
	}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		crd := apiextensionsv1.CustomResourceDefinition{}
		if err := yaml.Unmarshal(content, &crd); err != nil {
			t.Fatal(err)
		}
		for _, version := range crd.Spec.Versions {
			walk("", *version.Schema.OpenAPIV3Schema)
		}
	}
	return fields
}
