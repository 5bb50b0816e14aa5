package rollout

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// graph builds objects from lists of a name followed by its dependencies.
func graph(edges ...[]string) []Object {
	var objects []Object
	for _, edge := range edges {
		objects = append(objects, Object{Name: edge[0], DependsOn: edge[1:]})
	}
	return objects
}

func TestOrder(t *testing.T) {
	cases := map[string]struct {
		objects []Object
		order   []string
		cycle   []string
	}{
		"One":         {graph([]string{"a"}), []string{"a"}, nil},
		"Chain":       {graph([]string{"c", "b"}, []string{"b", "a"}, []string{"a"}), []string{"a", "b", "c"}, nil},
		"Diamond":     {graph([]string{"d", "b", "c"}, []string{"b", "a"}, []string{"c", "a"}, []string{"a"}), []string{"a", "b", "c", "d"}, nil},
		"LongestPath": {graph([]string{"c", "a", "b"}, []string{"a"}, []string{"b", "a"}), []string{"a", "b", "c"}, nil},
		"Independent": {graph([]string{"b"}, []string{"a"}), []string{"b", "a"}, nil},
		"Self":        {graph([]string{"a", "a"}), nil, []string{"a", "a"}},
		"Pair":        {graph([]string{"a", "b"}, []string{"b", "a"}), nil, []string{"a", "b", "a"}},
		"TailFirst":   {graph([]string{"x", "a"}, []string{"a", "b"}, []string{"b", "c"}, []string{"c", "a"}), nil, []string{"a", "b", "c", "a"}},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			ordered, cycle := Order(c.objects)
			var names []string
			for _, object := range ordered {
				names = append(names, object.Name)
			}
			if diff := cmp.Diff(c.order, names); diff != "" {
				t.Error(diff)
			}
			if diff := cmp.Diff(c.cycle, cycle); diff != "" {
				t.Error(diff)
			}
		})
	}
}
