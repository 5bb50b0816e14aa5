package handover

import "encoding/json"

// ReleaseAnnotation is set on Applications that a Space releases together. It maps their names to their generations.
const ReleaseAnnotation = "change.wheelwright.dev/released-with"

// ReleasedWith reads ReleaseAnnotation. It returns nil if that is missing or invalid.
func ReleasedWith(annotations map[string]string) map[string]int64 {
	var generations map[string]int64
	if json.Unmarshal([]byte(annotations[ReleaseAnnotation]), &generations) != nil {
		return nil
	}
	return generations
}
