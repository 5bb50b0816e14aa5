package cue

import (
	"encoding/json"
	"reflect"
	"strconv"
	"strings"
	"testing"
)

// FuzzStatusPath checks that any valid path finds its value without modifying the object.
func FuzzStatusPath(f *testing.F) {
	const object = `{"status":{"readyReplicas":3,"conditions":[{"type":"Ready"}],"a.b/c":{"'":null}},"":{"":1}}`
	for _, path := range []string{
		".status.readyReplicas", "status.conditions[0].type", ".status['a.b/c']", `.status["a.b/c"]["'"]`, ".status.conditions[99999999999999999999]",
		"", ".", "..status", ".status[", ".status[-1]", ".status[*]", ".status[?(@.type==\"Ready\")]", "$.status", ".status['']", "[0]",
	} {
		f.Add(path, object)
	}
	f.Fuzz(func(t *testing.T, path, text string) {
		parsed, err := ParseStatusPath("name", path)
		if err != nil {
			if !strings.Contains(err.Error(), "path ") || !strings.Contains(err.Error(), strconv.Quote(path)) {
				t.Errorf("the message does not say which path is wrong: %v", err)
			}
			return
		}
		var object, original map[string]any
		if json.Unmarshal([]byte(text), &object) == nil && json.Unmarshal([]byte(text), &original) == nil {
			if parsed.Find(object); !reflect.DeepEqual(object, original) {
				t.Error("Find modified the object")
			}
		}
		segments, err := segmentsOf(path)
		if err != nil {
			t.Fatal(err)
		}
		planted := plant(segments, "found")
		if value, ok := find(planted, segments); !ok || value != "found" {
			t.Errorf("path %q finds %v in %v", path, value, planted)
		}
	})
}

// plant returns the smallest structure that has value at the path. It caps the indexes in segments, in place, to limit
// its size.
func plant(segments []any, value any) any {
	for i := len(segments) - 1; i >= 0; i-- {
		switch segment := segments[i].(type) {
		case string:
			value = map[string]any{segment: value}
		case int:
			segment = min(segment, 10)
			segments[i] = segment
			items := make([]any, segment+1)
			items[segment] = value
			value = items
		}
	}
	return value
}
