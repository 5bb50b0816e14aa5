package spechash

import "testing"

func TestOf(t *testing.T) {
	hash := func(spec map[string]any) string {
		t.Helper()
		sum, err := Of(spec)
		if err != nil {
			t.Fatal(err)
		}
		return sum
	}
	base := hash(map[string]any{"a": int64(2), "b": map[string]any{"c": "x"}})
	for name, c := range map[string]struct {
		spec map[string]any
		same bool
	}{
		"float instead of integer": {map[string]any{"a": 2.0, "b": map[string]any{"c": "x"}}, true},
		"nulls and empty maps":     {map[string]any{"a": int64(2), "b": map[string]any{"c": "x", "d": nil}, "e": map[string]any{"f": map[string]any{}}}, true},
		"another value":            {map[string]any{"a": int64(3), "b": map[string]any{"c": "x"}}, false},
		"added value":              {map[string]any{"a": int64(2), "b": map[string]any{"c": "x", "d": false}}, false},
		"removed value":            {map[string]any{"a": int64(2)}, false},
		"an empty list":            {map[string]any{"a": int64(2), "b": map[string]any{"c": "x"}, "e": []any{}}, false},
	} {
		if (hash(c.spec) == base) != c.same {
			t.Errorf("%s: same is %v, want %v", name, !c.same, c.same)
		}
	}
	if _, err := Of(map[string]any{"a": make(chan int)}); err == nil {
		t.Error("got no error for a value that is not JSON")
	}
}
