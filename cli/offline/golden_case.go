package offline

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"path"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// goldenCase is one test file of a definition: the input and the expected result.
type goldenCase struct {
	// Type is the component type. It defaults to the definition under test, if that is a component.
	Type       string                        `json:"type,omitempty"`
	Properties *runtime.RawExtension         `json:"properties,omitempty"`
	Traits     []corev1alpha1.ComponentTrait `json:"traits,omitempty"`
	// Context overrides context fields, like wheel render --values.
	Context map[string]any `json:"context,omitempty"`
	// Status holds live objects or their status by output name, like wheel render --status.
	Status map[string]any `json:"status,omitempty"`
	Expect expectation    `json:"expect,omitempty"`
}

// expectation is the expected result of a case. Omitted fields are not checked.
type expectation struct {
	// Outputs are all objects in their order.
	Outputs []any `json:"outputs,omitempty"`
	// Waiting lists the outputs that wait for other live objects, as wheel render reports them.
	Waiting []string `json:"waiting,omitempty"`
	// Error is a substring of the expected render or status error.
	Error   string         `json:"error,omitempty"`
	Healthy *bool          `json:"healthy,omitempty"`
	Message *string        `json:"message,omitempty"`
	Exports map[string]any `json:"exports,omitempty"`
}

func (e expectation) isEmpty() bool {
	return e.Outputs == nil && e.Waiting == nil && e.Error == "" && !e.wantsStatus()
}

func (e expectation) wantsStatus() bool {
	return e.Healthy != nil || e.Message != nil || e.Exports != nil
}

// caseFiles lists the cases of a definition: in tests within its folder, or in <file>.tests beside its file.
func (l library) caseFiles(loc location) ([]string, error) {
	folder := path.Join(loc.path, "tests")
	if file, ok := strings.CutSuffix(loc.path, ".cue"); ok {
		folder = file + testsSuffix
	}
	var files []string
	for _, pattern := range []string{"*.yaml", "*.yml"} {
		names, err := fs.Glob(l.files, folder+"/"+pattern)
		if err != nil {
			return nil, fmt.Errorf("looking for the cases of %s: %w", loc.path, err)
		}
		files = append(files, names...)
	}
	return files, nil
}

// readCase parses a case file. A decoding error lists the valid fields.
func (l library) readCase(file string, loc location) (*goldenCase, error) {
	content, err := definition.ReadFile(l.files, file)
	if err != nil {
		return nil, fmt.Errorf("reading the case: %w", err)
	}
	converted, err := toJSON(content)
	if err != nil {
		return nil, fmt.Errorf("the case is not valid YAML: %w", err)
	}
	testCase := &goldenCase{}
	decoder := json.NewDecoder(bytes.NewReader(converted))
	decoder.DisallowUnknownFields()
	decoder.UseNumber()
	if err := decoder.Decode(testCase); err != nil {
		return nil, fmt.Errorf("the case cannot be read: %w; it has properties, traits, context, status and expect: {outputs, waiting, error, healthy, message, exports}", friendlyTypeError(err))
	}
	if testCase.Type == "" && loc.kind == kindComponent {
		testCase.Type = loc.name
	}
	if testCase.Type == "" {
		return nil, fmt.Errorf("the case has no type: the case of a trait says which type of component the trait is on, and lists it under traits")
	}
	return testCase, nil
}

// component returns the Component of a case. The context may set its name and namespace.
func (c *goldenCase) component() *corev1alpha1.Component {
	contextString := func(key, fallback string) string {
		if text, ok := c.Context[key].(string); ok {
			return text
		}
		return fallback
	}
	component := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Name: contextString("name", "example"), Namespace: contextString("namespace", "default")}}
	component.Spec.Type, component.Spec.Properties, component.Spec.Traits = c.Type, c.Properties, c.Traits
	return component
}
