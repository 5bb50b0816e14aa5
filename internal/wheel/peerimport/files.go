package peerimport

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"unicode"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	"sigs.k8s.io/yaml"

	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// File is one file of a directory that wheel deploy --hub can apply.
type File struct{ Name, Text string }

// toYAML encodes decoded JSON or an API type, which cannot fail.
func toYAML[T any](value T) string {
	text, _ := yaml.Marshal(value)
	return string(text)
}

// oneLine keeps text from the repository within its comment or line of the report.
func oneLine(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, text)
}

// Files returns a directory for each namespace, with what the hub needs there and a file for each Space.
func (r *Result) Files() []File {
	var files []File
	for i, s := range r.spaces {
		namespace := s.object.Namespace
		if i == 0 || r.spaces[i-1].object.Namespace != namespace {
			files = append(files, File{path.Join(namespace, "00_namespace.yaml"), r.namespaceFile(namespace)})
		}
		var comments []string
		for _, d := range s.deliveries {
			comments = appendNew(comments, fmt.Sprintf("From %s in %s", d.origin, d.origin.file))
		}
		for _, d := range s.deliveries {
			for _, gap := range d.origin.allGaps() {
				comments = appendNew(comments, "Not converted: "+gap)
			}
			for _, note := range d.origin.notes {
				comments = appendNew(comments, "Note: "+note)
			}
		}
		text := "---\n"
		for _, comment := range comments {
			text += "# " + oneLine(comment) + "\n"
		}
		text += document(s.object.TypeMeta, namespace, s.object.Name, s.object.Spec)
		files = append(files, File{path.Join(namespace, s.object.Name+".yaml"), text})
	}
	return files
}

func document[T any](kind metav1.TypeMeta, namespace, name string, spec T) string {
	type metadata struct {
		Namespace string `json:"namespace,omitempty"`
		Name      string `json:"name"`
	}
	return toYAML(struct {
		metav1.TypeMeta
		Metadata metadata `json:"metadata"`
		Spec     T        `json:"spec,omitzero"`
	}{kind, metadata{namespace, name}, spec})
}

func (r *Result) namespaceFile(namespace string) string {
	documents := []string{
		document(metav1.TypeMeta{APIVersion: "v1", Kind: "Namespace"}, "", namespace, struct{}{}),
		document(metav1.TypeMeta{APIVersion: clusterv1beta2.GroupVersion.String(), Kind: "ManagedClusterSetBinding"}, namespace, r.clusterSet,
			clusterv1beta2.ManagedClusterSetBindingSpec{ClusterSet: r.clusterSet}),
		document(metav1.TypeMeta{APIVersion: packagev1alpha1.GroupVersion.String(), Kind: "Repository"}, namespace, repositoryName, struct{}{}),
	}
	if slices.Contains([]string{metav1.NamespaceDefault, metav1.NamespaceSystem, metav1.NamespacePublic}, namespace) { // the hub has its own
		documents = documents[1:]
	}
	return "---\n" + strings.Join(documents, "---\n")
}

// Print writes all files as one stream.
func (r *Result) Print(out io.Writer) error {
	for _, file := range r.Files() {
		if _, err := io.WriteString(out, file.Text); err != nil {
			return err
		}
	}
	return nil
}

// Write writes the files into a directory. Unless overwrite is set, it writes none if one exists with other content.
func (r *Result) Write(dir string, overwrite bool) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("creating the directory of --to: %w", err)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return fmt.Errorf("opening the directory of --to: %w", err)
	}
	defer root.Close()
	files := r.Files()
	for _, file := range files {
		switch info, err := root.Lstat(file.Name); {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return fmt.Errorf("writing into %s: %w", dir, err)
		case !info.Mode().IsRegular():
			return fmt.Errorf("%s exists in %s, and is not a regular file: remove it, or choose another directory", file.Name, dir)
		case !overwrite && (info.Size() != int64(len(file.Text)) || !hasText(root, file)):
			return fmt.Errorf("%s exists in %s with other content, so nothing is written: pass --overwrite, or choose another directory", file.Name, dir)
		}
	}
	for _, file := range files {
		if err = root.MkdirAll(path.Dir(file.Name), 0o755); err == nil {
			err = root.WriteFile(file.Name, []byte(file.Text), 0o644)
		}
		if err != nil {
			return fmt.Errorf("writing into %s: %w", dir, err)
		}
	}
	return nil
}

func hasText(root *os.Root, file File) bool {
	text, err := root.ReadFile(file.Name)
	return err == nil && string(text) == file.Text
}
