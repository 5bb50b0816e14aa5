package space

import (
	"encoding/json"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"wheelwright.dev/wheelwright/internal/protocol/handover"
)

// introduce tells each Application of a release the generations that the others are about to have, according to a dry run. The first one
// to be written would otherwise delete objects that move to a later one.
func introduce(objects, dryRuns []*unstructured.Unstructured) {
	generations := map[string]int64{}
	for _, object := range dryRuns {
		if object.GetKind() == "Application" {
			generations[object.GetName()] = object.GetGeneration()
		}
	}
	encoded, _ := json.Marshal(generations) // it has only plain types
	for _, object := range objects {
		annotations := object.GetAnnotations()
		if delete(annotations, handover.ReleaseAnnotation); len(generations) > 1 && object.GetKind() == "Application" {
			annotations = labels.Merge(annotations, labels.Set{handover.ReleaseAnnotation: string(encoded)})
		}
		object.SetAnnotations(annotations)
	}
}
