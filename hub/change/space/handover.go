package space

import (
	"encoding/json"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"wheelwright.dev/wheelwright/internal/protocol/handover"
)

// annotateSiblings annotates each Application of a release with the generations that the others will have, according to
// a dry run. Otherwise the first to be written would delete objects that move to a later one.
func annotateSiblings(objects, dryRuns []*unstructured.Unstructured) {
	generations := map[string]int64{}
	for _, object := range dryRuns {
		if object.GetKind() == "Application" {
			generations[object.GetName()] = object.GetGeneration()
		}
	}
	encoded, _ := json.Marshal(generations) // cannot fail for plain types
	for _, object := range objects {
		annotations := object.GetAnnotations()
		if delete(annotations, handover.ReleaseAnnotation); len(generations) > 1 && object.GetKind() == "Application" {
			annotations = labels.Merge(annotations, labels.Set{handover.ReleaseAnnotation: string(encoded)})
		}
		object.SetAnnotations(annotations)
	}
}
