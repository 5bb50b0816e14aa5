package definitions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/cli/offline"
	"wheelwright.dev/wheelwright/internal/component/steptype"
	"wheelwright.dev/wheelwright/internal/platform/yamlstream"
	"wheelwright.dev/wheelwright/shared/cue"
)

// ImportOptions configures Import.
type ImportOptions struct {
	// To is the destination folder. It is created if needed.
	To string
	// Overwrite replaces existing files.
	Overwrite bool
}

// Import writes each KubeVela definition in a YAML stream to a file, and returns a result for each object. It continues
// past definitions that cannot be imported, and returns an error only for the stream or the folder.
func Import(ctx context.Context, bench *offline.Workbench, input io.Reader, options ImportOptions) ([]Result, error) {
	documents, err := yamlstream.Read(input)
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(options.To, 0o755); err != nil {
		return nil, fmt.Errorf("creating the folder of definitions: %w", err)
	}
	root, err := os.OpenRoot(options.To)
	if err != nil {
		return nil, fmt.Errorf("opening the folder of definitions: %w", err)
	}
	defer root.Close()
	importer := &importer{bench: bench, folder: root, overwrite: options.Overwrite, seen: map[string]bool{}}
	var results []Result
	for _, doc := range documents {
		results = append(results, importer.importDocument(ctx, doc))
	}
	return results, nil
}

type importer struct {
	bench     *offline.Workbench
	folder    *os.Root
	overwrite bool
	// seen holds the paths that this import has already handled.
	seen map[string]bool
}

func (i *importer) importDocument(ctx context.Context, doc yamlstream.Document) Result {
	if doc.Err != nil {
		return failed("-", "-", Skipped, doc.Err)
	}
	object := &unstructured.Unstructured{Object: doc.Object}
	kind, name := cmp.Or(object.GetKind(), "-"), cmp.Or(object.GetName(), "-")
	if !isVelaDefinition(object) {
		return Result{Kind: kind, Name: name, Action: Skipped, Reason: "it is not a KubeVela definition"}
	}
	if kind == stepKind && steptype.BuiltIn.Has(name) {
		return Result{Kind: kind, Name: name, Action: Skipped, Reason: "it is built in"}
	}
	def, err := convert(object)
	if err == nil {
		err = def.check(ctx, i.bench)
	}
	if err != nil {
		return failed(kind, name, Skipped, err)
	}
	action, err := i.write(def)
	if err != nil {
		return failed(kind, name, Skipped, err)
	}
	return Result{Kind: kind, Name: name, Action: action, Reason: behaviorNote(object)}
}

// behaviorNote describes how an imported definition behaves differently than in KubeVela, or returns "".
func behaviorNote(object *unstructured.Unstructured) string {
	if stage, _, _ := unstructured.NestedString(object.Object, "spec", "stage"); stage != cue.StagePostDispatch {
		return ""
	}
	return "KubeVela applies it after the component exists, and Wheelwright together with the component"
}

// write writes the file of a definition. It replaces different content only if overwrite is set.
func (i *importer) write(def imported) (Action, error) {
	file := def.filePath()
	if i.seen[file] {
		return Skipped, errors.New("it is in the input more than once: this one is not the first")
	}
	i.seen[file] = true
	if info, err := i.folder.Stat(path.Join(def.folder, def.name)); err == nil && info.IsDir() {
		return Skipped, fmt.Errorf("the folder %s/%s defines it already: keep one of the two", def.folder, def.name)
	}
	switch existing, err := i.folder.ReadFile(file); {
	case err == nil && string(existing) == def.text:
		return Unchanged, nil
	case err == nil && !i.overwrite:
		return Skipped, fmt.Errorf("%s already exists and differs: --overwrite replaces it", file)
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return Skipped, fmt.Errorf("reading the existing file: %w", err)
	}
	if err := i.folder.MkdirAll(def.folder, 0o755); err != nil {
		return Skipped, fmt.Errorf("creating the folder %s: %w", def.folder, err)
	}
	if err := i.folder.WriteFile(file, []byte(def.text), 0o644); err != nil {
		return Skipped, fmt.Errorf("writing %s: %w", file, err)
	}
	return Written, nil
}
