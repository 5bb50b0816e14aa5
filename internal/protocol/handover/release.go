package handover

import "encoding/json"

// ReleaseAnnotation is on the Applications that a Space releases together, and has the generation of each by name.
const ReleaseAnnotation = "change.wheelwright.dev/released-with"

// ReleasedWith reads ReleaseAnnotation. It returns nil if that is missing or invalid.
func ReleasedWith(annotations map[string]string) map[string]int64 {
	var generations map[string]int64
	if json.Unmarshal([]byte(annotations[ReleaseAnnotation]), &generations) != nil {
		return nil
	}
	return generations
}
