package assessment

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// subject is the object under assessment. Its fields are read leniently: one of an unexpected type counts as absent, because a CRD may
// give any name another meaning.
type subject struct {
	object                 *unstructured.Unstructured
	kind                   schema.GroupKind
	metadata, spec, status map[string]any
	// generation is 0 if the object has none.
	generation int64
}

func newSubject(object *unstructured.Unstructured) *subject {
	s := &subject{
		object: object, kind: object.GroupVersionKind().GroupKind(),
		metadata: mapAt(object.Object, "metadata"), spec: mapAt(object.Object, "spec"), status: mapAt(object.Object, "status"),
	}
	s.generation, _ = integerAt(s.metadata, "generation")
	return s
}

// staleGeneration returns status.observedGeneration, and whether it is stale. A string is stale only if it is a lower
// number, because some controllers store a hash there, which may be all digits.
func (s *subject) staleGeneration() (int64, bool) {
	if observed, found := integerAt(s.status, "observedGeneration"); found {
		return observed, s.generation != 0 && observed != s.generation
	}
	observed, found := observedGeneration(s.status)
	return observed, found && s.generation != 0 && observed < s.generation
}

// hasCurrentCondition reports whether a condition names the current generation.
func (s *subject) hasCurrentCondition() bool {
	return slices.ContainsFunc(conditionsOf(s.status), func(c condition) bool { return c.generation != 0 && c.generation >= s.generation })
}

// condition is an entry of a list of conditions.
type condition struct {
	conditionType, status, reason, message string
	// transition is lastTransitionTime. Times in UTC sort as text.
	transition string
	// generation is 0 if the condition names none.
	generation int64
}

// conditionsOf returns the conditions of a status or a nested status. If a type repeats, the last entry wins.
func conditionsOf(holder map[string]any) []condition {
	entries := listAt(holder, "conditions")
	entries = entries[max(0, len(entries)-maxConditions):]
	conditions := make([]condition, 0, len(entries))
	for _, entry := range entries {
		fields, _ := entry.(map[string]any)
		c := condition{
			conditionType: stringAt(fields, "type"), status: conditionStatus(fields), reason: stringAt(fields, "reason"),
			message: stringAt(fields, "message"), transition: stringAt(fields, "lastTransitionTime"),
		}
		c.generation, _ = observedGeneration(fields)
		if earlier := slices.IndexFunc(conditions, func(other condition) bool { return other.conditionType == c.conditionType }); earlier >= 0 {
			conditions[earlier] = c
		} else if c.conditionType != "" {
			conditions = append(conditions, c)
		}
	}
	return conditions
}

// maxConditions bounds the work for controllers that append to their conditions indefinitely.
const maxConditions = 256

// The values of a condition's status.
const (
	statusTrue  = "True"
	statusFalse = "False"
)

// conditionStatus also accepts booleans and lower case, which CRDs without an enum allow.
func conditionStatus(fields map[string]any) string {
	text := stringAt(fields, "status")
	switch {
	case fields["status"] == true || strings.EqualFold(text, statusTrue):
		return statusTrue
	case fields["status"] == false || strings.EqualFold(text, statusFalse):
		return statusFalse
	}
	return text
}

func (c condition) isStale(generation int64) bool {
	return c.generation > 0 && c.generation < generation
}

func (c condition) describe() string {
	text := "condition " + c.conditionType + " is " + c.status
	if c.status == "" {
		text += "not set"
	}
	if c.reason != "" {
		text += " (" + c.reason + ")"
	}
	return withDetail(text, c.message)
}

func (c condition) outdated(generation int64) Result {
	return progressing(reasonNotObserved, fmt.Sprintf("condition %s is about generation %d, not %d", c.conditionType, c.generation, generation))
}

// observedGeneration reads that field of a status or a condition, as a number or as text.
func observedGeneration(fields map[string]any) (int64, bool) {
	if text, isText := fields["observedGeneration"].(string); isText {
		number, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			return 0, false
		}
		return number, true
	}
	return integerAt(fields, "observedGeneration")
}

func mapAt(fields map[string]any, name string) map[string]any {
	value, _ := fields[name].(map[string]any)
	return value
}

func listAt(fields map[string]any, name string) []any {
	value, _ := fields[name].([]any)
	return value
}

func stringAt(fields map[string]any, name string) string {
	value, _ := fields[name].(string)
	return value
}

func integerAt(fields map[string]any, name string) (int64, bool) {
	switch value := fields[name].(type) {
	case int64:
		return value, true
	case int:
		return int64(value), true
	case float64:
		return int64(value), true
	}
	return 0, false
}
