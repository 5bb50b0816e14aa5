package chartpatch

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"

	"helm.sh/helm/v3/pkg/release"
	"helm.sh/helm/v3/pkg/releaseutil"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxGrowth bounds the bytes that patches may add. A Helm release record holds 1 MiB after compression.
const maxGrowth = 16 << 20

// Result holds the patched documents.
type Result struct {
	// Documents is parallel to the input. A deleted document is empty, and an unmatched one is unchanged.
	Documents []string
	// Unmatched names the patches that are not optional, and matched none of the documents.
	Unmatched []string
}

// Validate reports the first patch that cannot be parsed.
func Validate(patches []corev1alpha1.HelmPatch) error {
	_, err := parse(patches, "")
	return err
}

// Apply applies the patches, in their order, to the YAML documents of a release in a namespace.
func Apply(patches []corev1alpha1.HelmPatch, namespace string, documents []string) (Result, error) {
	rules, err := parse(patches, namespace)
	if err != nil {
		return Result{}, err
	}
	p := &patcher{rules: rules, namespace: namespace, matches: make([]int, len(rules))}
	var result Result
	growth := 0
	for _, document := range documents {
		patched, err := p.document(document)
		if err != nil {
			return Result{}, err
		}
		if growth += len(patched) - len(document); growth > maxGrowth {
			return Result{}, fmt.Errorf("the patches add more than %d bytes: make them smaller, or narrow their targets", maxGrowth)
		}
		result.Documents = append(result.Documents, patched)
	}
	for i, rule := range rules {
		if p.matches[i] == 0 && !rule.optional {
			result.Unmatched = append(result.Unmatched, rule.name)
		}
	}
	return result, nil
}

// CheckMatched returns an error for the first patch that matched nothing in any of the results, which make up a release.
func CheckMatched(first Result, others ...Result) error {
	for _, name := range first.Unmatched {
		if !slices.ContainsFunc(others, func(other Result) bool { return !slices.Contains(other.Unmatched, name) }) {
			return fmt.Errorf("%s matches no object or hook of the chart, whose crds directories are not patched: correct it, or set optional: true", name)
		}
	}
	return nil
}

// Split returns the documents of a manifest.
func Split(manifest string) []string {
	byName := releaseutil.SplitManifests(manifest)
	names := slices.Collect(maps.Keys(byName))
	sort.Sort(releaseutil.BySplitManifestsOrder(names))
	documents := make([]string, len(names))
	for i, name := range names {
		documents[i] = byName[name] + "\n" // it belongs to the value if the document ends with a block scalar
	}
	return documents
}

// Manifest is the inverse of Split.
func (r Result) Manifest() string {
	var manifest strings.Builder
	for _, document := range r.Documents {
		if document != "" {
			manifest.WriteString("---\n" + document)
		}
	}
	return manifest.String()
}

// HookDocuments returns the documents of hooks.
func HookDocuments(hooks []*release.Hook) []string {
	documents := make([]string, len(hooks))
	for i, hook := range hooks {
		documents[i] = hook.Manifest + "\n"
	}
	return documents
}

// Hooks returns the patched hooks. original must be the input of HookDocuments. A patch can change their events,
// weights and policies.
func (r Result) Hooks(original []*release.Hook) ([]*release.Hook, error) {
	var hooks []*release.Hook
	for i, document := range r.Documents {
		if document == "" {
			continue
		}
		path := original[i].Path
		parsed, _, err := releaseutil.SortManifests(map[string]string{path: document}, nil, releaseutil.InstallOrder)
		if err != nil || len(parsed) != 1 {
			return nil, fmt.Errorf("the patches leave hook %s of %s without valid events in its annotation %s", original[i].Name, path, release.HookAnnotation)
		}
		hooks = append(hooks, parsed[0])
	}
	return hooks, nil
}

type patcher struct {
	rules     []rule
	namespace string
	// matches counts the matched objects per rule. applied is the total.
	matches []int
	applied int
}

func (p *patcher) document(document string) (string, error) {
	object, err := yaml.YAMLToJSON([]byte(document))
	if err != nil {
		return document, nil // Helm reports it
	}
	before := p.applied
	if object, err = p.object(object); err != nil || object == nil {
		return "", err
	}
	if p.applied == before {
		return document, nil
	}
	text, err := yaml.JSONToYAML(object)
	if source, _, _ := strings.Cut(document, "\n"); strings.HasPrefix(source, "# Source: ") {
		return source + "\n" + string(text), err
	}
	return string(text), err
}

// object returns the JSON of a patched object or list, or nil if it is deleted.
func (p *patcher) object(object []byte) ([]byte, error) {
	var head struct {
		metav1.PartialObjectMetadata
		Items []json.RawMessage
	}
	if json.Unmarshal(object, &head) != nil || head.Kind == "" {
		return object, nil // it is empty, or Helm reports it
	}
	if strings.HasSuffix(head.Kind, "List") && head.Items != nil {
		return p.list(object, head.Items)
	}
	current := &head.PartialObjectMetadata
	for i, rule := range p.rules {
		if !rule.selects(current, p.namespace) {
			continue
		}
		p.matches[i]++
		p.applied++
		patched, err := rule.apply(object)
		if err == nil && patched == nil {
			return nil, nil
		}
		var next *metav1.PartialObjectMetadata
		if err == nil {
			next, err = checkPatched(current, patched)
		}
		if err != nil {
			return nil, fmt.Errorf("applying %s to %s %s: %w", rule.name, current.Kind, current.Name, err)
		}
		object, current = patched, next
	}
	return object, nil
}

func (p *patcher) list(list []byte, items []json.RawMessage) ([]byte, error) {
	kept := []json.RawMessage{}
	for _, item := range items {
		patched, err := p.object(item)
		if err != nil {
			return nil, err
		}
		if patched != nil {
			kept = append(kept, patched)
		}
	}
	var fields map[string]json.RawMessage
	err := json.Unmarshal(list, &fields)
	if err == nil {
		fields["items"], err = json.Marshal(kept)
	}
	if err != nil {
		return nil, err
	}
	return json.Marshal(fields)
}

// checkPatched returns the metadata of a patched object. Helm has separated hooks from objects by then.
func checkPatched(before *metav1.PartialObjectMetadata, patched []byte) (*metav1.PartialObjectMetadata, error) {
	after := &metav1.PartialObjectMetadata{}
	if err := json.Unmarshal(patched, after); err != nil {
		return nil, fmt.Errorf("its metadata becomes invalid: %w", err)
	}
	_, wasHook := before.Annotations[release.HookAnnotation]
	switch _, isHook := after.Annotations[release.HookAnnotation]; {
	case after.Kind == "":
		return nil, errors.New("it loses its kind")
	case isHook != wasHook:
		return nil, fmt.Errorf("a patch cannot add or remove the annotation %s; to drop a hook, use $patch: delete", release.HookAnnotation)
	}
	return after, nil
}
