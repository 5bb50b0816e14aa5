package reader

import (
	"cmp"
	"encoding/json"
	"maps"
	"path"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/release"
	"helm.sh/helm/v3/pkg/releaseutil"
)

// sorted is the output of a chart's templates in Helm's install order.
type sorted struct {
	hooks     []*release.Hook
	manifests []releaseutil.Manifest
	// objects has the JSON of the ordinary manifests, by their text.
	objects map[string][]byte
}

// sortManifests is equivalent to releaseutil.SortManifests, but keeps the parsed objects, which are most of the cost of
// a large chart. Hooks, and documents that are not a single ordinary object, are still delegated to Helm.
func sortManifests(rendered map[string]string) (sorted, error) {
	result := sorted{objects: map[string][]byte{}}
	for _, template := range slices.Sorted(maps.Keys(rendered)) {
		if strings.HasPrefix(path.Base(template), "_") {
			continue
		}
		for _, document := range splitDocuments(rendered[template]) {
			if err := result.add(template, document); err != nil {
				return result, err
			}
		}
	}
	slices.SortStableFunc(result.hooks, func(a, b *release.Hook) int { return compareKinds(a.Kind, b.Kind) })
	slices.SortStableFunc(result.manifests, func(a, b releaseutil.Manifest) int { return compareKinds(a.Head.Kind, b.Head.Kind) })
	return result, nil
}

// splitDocuments is releaseutil.SplitManifests in order, and without its slow regular expression.
func splitDocuments(text string) (documents []string) {
	for rest := strings.TrimPrefix(strings.TrimSpace(text), "---"); rest != ""; {
		var document string
		if document, rest, _ = strings.Cut(strings.TrimLeft(rest, " \t\n\f\r"), "\n---"); document != "" {
			documents = append(documents, strings.TrimSpace(document))
		}
	}
	return documents
}

func (s *sorted) add(template, document string) error {
	head := &releaseutil.SimpleHead{}
	objects, err := decodeManifest(document)
	if err == nil && len(objects) == 1 && json.Unmarshal(objects[0], head) == nil && head.Metadata != nil {
		if _, isHook := head.Metadata.Annotations[release.HookAnnotation]; !isHook {
			s.manifests = append(s.manifests, releaseutil.Manifest{Name: template, Content: document, Head: head})
			s.objects[document] = objects[0]
			return nil
		}
	}
	hooks, manifests, err := releaseutil.SortManifests(map[string]string{template: "---\n" + document}, nil, nil)
	s.hooks, s.manifests = append(s.hooks, hooks...), append(s.manifests, manifests...)
	return err
}

// compareKinds puts the kinds that Helm does not know last, by name.
func compareKinds(a, b string) int {
	if a == b {
		return 0
	}
	position := func(kind string) uint { return uint(slices.Index(releaseutil.InstallOrder, kind)) } // -1 becomes the largest
	return cmp.Or(cmp.Compare(position(a), position(b)), strings.Compare(a, b))
}
