package definitions

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"

	"wheelwright.dev/wheelwright/cli/offline"
	"wheelwright.dev/wheelwright/internal/component/steptype"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// velaGroup is the API group of KubeVela's definitions.
const velaGroup = "core.oam.dev"

// imported is a KubeVela definition converted to a file.
type imported struct {
	// folder is component, trait or step.
	folder string
	name   string
	text   string
}

func (i imported) filePath() string { return path.Join(i.folder, i.name+".cue") }

// isVelaDefinition reports whether object is any kind of KubeVela definition.
func isVelaDefinition(object *unstructured.Unstructured) bool {
	group, _, _ := strings.Cut(object.GetAPIVersion(), "/")
	return group == velaGroup && strings.HasSuffix(object.GetKind(), "Definition")
}

// convert turns a KubeVela definition object into a file in KubeVela's CUE format.
func convert(object *unstructured.Unstructured) (imported, error) {
	folder, typ, err := folderAndType(object.GetKind())
	if err != nil {
		return imported{}, err
	}
	if problems := validation.IsDNS1123Subdomain(object.GetName()); len(problems) > 0 {
		return imported{}, fmt.Errorf("the name %q is not a valid object name: %s", object.GetName(), strings.Join(problems, ", "))
	}
	if object.GetKind() == stepKind && object.GetName() == "apply-component" { // its template has only parameters, and would always succeed
		return imported{}, errors.New("KubeVela implements it in Go: wheel import converts it to dependsOn")
	}
	template, err := templateOf(object)
	if err != nil {
		return imported{}, err
	}
	body, err := parseTemplate(template)
	if err != nil {
		return imported{}, err
	}
	if object.GetKind() != stepKind { // check validates the imports of steps
		if err := body.checkImports(); err != nil {
			return imported{}, err
		}
	}
	text, err := writeFile(headerOf(object, typ), body)
	if err != nil {
		return imported{}, err
	}
	return imported{folder: folder, name: object.GetName(), text: text}, nil
}

// folderAndType returns the folder for a kind, and its type in a file header.
func folderAndType(kind string) (folder, typ string, err error) {
	switch kind {
	case componentKind:
		return "component", "component", nil
	case traitKind:
		return "trait", "trait", nil
	case stepKind:
		return "step", "workflow-step", nil
	}
	return "", "", fmt.Errorf("there is nothing like a %s here: only components, traits and workflow steps can be imported", kind)
}

// templateOf returns the CUE template of a definition.
func templateOf(object *unstructured.Unstructured) (string, error) {
	schematic, _, _ := unstructured.NestedMap(object.Object, "spec", "schematic")
	template, found, err := unstructured.NestedString(schematic, "cue", "template")
	if err != nil {
		return "", errors.New("spec.schematic.cue.template is not a string")
	}
	if found {
		return template, nil
	}
	if others := slices.Sorted(maps.Keys(schematic)); len(others) > 0 {
		return "", fmt.Errorf("it uses spec.schematic.%s: only definitions in CUE can be imported", others[0])
	}
	return "", errors.New("it has no CUE: spec.schematic.cue.template is missing")
}

// check validates the definition before its file is written.
func (i imported) check(ctx context.Context, bench *offline.Workbench) error {
	entry := offline.Entry{Kind: i.folder}
	entry.Definition = definition.Definition{
		Name: i.name, APIVersion: definition.DefaultAPIVersion, Files: map[string]string{soleFile: i.text},
	}
	if err := bench.Compile(ctx, entry); err != nil || i.folder != "step" {
		return withoutPositions(err)
	}
	forms, _ := cue.ReadForms(entry.Definition) // Compile has read them
	return withoutPositions(cue.NewError(steptype.CheckImports(forms)))
}

// withoutPositions strips positions from err, since they refer to a file that was never written.
func withoutPositions(err error) error {
	cueErr := (*cue.Error)(nil)
	if !errors.As(err, &cueErr) {
		return err
	}
	problems := slices.Clone(cueErr.Problems)
	for i := range problems {
		problems[i].Position = ""
	}
	return fmt.Errorf("the template is refused: %w", cue.NewError(problems))
}
