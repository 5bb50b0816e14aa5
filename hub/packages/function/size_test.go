package function_test

import (
	"strings"
	"testing"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
)

func TestSizeLimitGrowsWithInput(t *testing.T) {
	empty := &function.ResourceList{}
	full := &function.ResourceList{Items: []*content.Resource{{RNode: yaml.NewStringRNode(strings.Repeat("x", content.MaxSize))}}}
	if err := full.CheckSizeWithin(full.SizeLimit()); err != nil {
		t.Errorf("a function cannot return a full package unchanged: %v", err)
	}
	if full.CheckSizeWithin(empty.SizeLimit()) == nil {
		t.Error("a function can make a full package out of nothing")
	}
}
