package kpt

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"sigs.k8s.io/kustomize/kyaml/yaml"
	"sigs.k8s.io/kustomize/kyaml/yaml/merge3"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/merge"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// randomEdits is how many upgrades are compared.
const randomEdits = 500

// Upgrades must match kpt's merge library when conflicts resolve to upstream, which is kpt's only strategy.
func TestUpgradeMatchesKpt(t *testing.T) {
	objects := objectsOf(t, checkout(t, "KPT"))
	random := rand.New(rand.NewPCG(1, 2))
	conflicts := 0
	for n := range randomEdits {
		object := objects[random.IntN(len(objects))]
		base, ours, theirs := text(t, object), text(t, edited(object, random)), text(t, edited(object, random))
		want, err := merge3.MergeStrings(ours, base, theirs, false)
		if err != nil {
			t.Fatal(err)
		}
		sides := merge.Sides{Base: content.Files{"a.yaml": base}, Ours: content.Files{"a.yaml": ours}, Theirs: content.Files{"a.yaml": theirs}}
		if _, conflicting, err := merge.Upgrade(sides, merge.Options{}); err != nil {
			t.Fatal(err)
		} else if len(conflicting) > 0 {
			conflicts++
		}
		merged, _, err := merge.Upgrade(sides, merge.Options{Conflict: v1alpha1.ConflictTheirs})
		if err != nil {
			t.Fatal(err)
		}
		if got := merged["a.yaml"]; !reflect.DeepEqual(value(t, want), value(t, got)) {
			t.Errorf("upgrade %d: want\n%s\ngot\n%s\nbase:\n%s\nours:\n%s\ntheirs:\n%s", n, want, got, base, ours, theirs)
		}
	}
	t.Logf("%d upgrades of %d objects, of which %d have conflicts", randomEdits, len(objects), conflicts)
}

// objectsOf returns the objects of kpt's example packages that have more than three editable fields.
func objectsOf(t *testing.T, root string) []*content.Resource {
	t.Helper()
	var result []*content.Resource
	for _, pattern := range []string{"package-examples/*/*.yaml", "package-examples/*/*/*.yaml", "e2e/testdata/fn-render/*/*.yaml"} {
		names, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range names {
			data, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			resources, err := content.Parse("a.yaml", string(data))
			if err != nil {
				continue // some are wrong on purpose
			}
			for _, resource := range resources {
				if len(scalars(resource.YNode(), "")) > 3 {
					result = append(result, resource)
				}
			}
		}
	}
	if len(result) < 50 {
		t.Fatalf("KPT must name a checkout of kpt: there are %d objects in %s", len(result), root)
	}
	return result
}

type scalar struct {
	parent *yaml.Node
	index  int
}

// scalars returns the editable values. It excludes object identities and list merge keys, and nulls, which kpt treats
// as absent and whose edits it loses.
func scalars(node *yaml.Node, path string) []scalar {
	var result []scalar
	for i, child := range node.Content {
		childPath := path
		if node.Kind == yaml.MappingNode {
			if i%2 == 0 {
				continue
			}
			childPath = path + "." + node.Content[i-1].Value
		}
		switch last := filepath.Ext(childPath); {
		case child.Kind != yaml.ScalarNode:
			result = append(result, scalars(child, childPath)...)
		case childPath == ".apiVersion" || childPath == ".kind" || last == ".name" || last == ".namespace" || last == ".containerPort" || last == ".port" || last == ".protocol" || last == ".mountPath" || last == ".key":
		case node.Kind == yaml.MappingNode && child.Tag != yaml.NodeTagNull:
			result = append(result, scalar{node, i})
		}
	}
	return result
}

// edited returns a copy of object with random values changed or removed.
func edited(object *content.Resource, random *rand.Rand) *content.Resource {
	clone := &content.Resource{RNode: object.Copy(), File: object.File}
	for range 1 + random.IntN(3) {
		all := scalars(clone.YNode(), "")
		if len(all) == 0 {
			break
		}
		chosen := all[random.IntN(len(all))]
		if random.IntN(4) == 0 && len(chosen.parent.Content) > 2 {
			chosen.parent.Content = append(chosen.parent.Content[:chosen.index-1:chosen.index-1], chosen.parent.Content[chosen.index+1:]...)
			continue
		}
		chosen.parent.Content[chosen.index] = yaml.NewStringRNode(fmt.Sprint("changed-", random.IntN(3))).YNode()
	}
	return clone
}

func text(t *testing.T, object *content.Resource) string {
	t.Helper()
	encoded, err := object.String()
	if err != nil {
		t.Fatal(err)
	}
	return encoded
}

func value(t *testing.T, text string) any {
	t.Helper()
	var decoded any
	if err := yaml.Unmarshal([]byte(text), &decoded); err != nil {
		t.Fatal(err)
	}
	return withoutNulls(decoded)
}

// withoutNulls drops fields without a value, which kpt drops when it merges.
func withoutNulls(value any) any {
	if fields, ok := value.(map[string]any); ok {
		for name, field := range fields {
			if field = withoutNulls(field); field == nil {
				delete(fields, name)
			}
		}
	}
	if list, ok := value.([]any); ok {
		for i := range list {
			list[i] = withoutNulls(list[i])
		}
	}
	return value
}
