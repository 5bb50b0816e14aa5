package vald

import (
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// defaultTemplate is the template path of Vald's operator. If the file is missing, builtinTemplate is used.
const defaultTemplate = "/opt/valdoperatorrelease/config/vrs.yaml"

//go:embed template.yaml
var builtinTemplate []byte

// notInChart lists fields that Vald's stock template sets but the ValdRelease schema lacks. Vald's operator drops them
// too. The API server would reject them in a server-side apply.
var notInChart = [][]string{
	{"defaults", "image", "pullPolicy"},
	{"manager", "image"},
}

func (c *Config) readTemplate(path string) error {
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) && path == defaultTemplate {
		content, err = builtinTemplate, nil
	}
	if err != nil {
		return fmt.Errorf("it must name the file of a ValdRelease: %w", err)
	}
	if content, err = yaml.YAMLToJSONStrict(content); err != nil {
		return fmt.Errorf("the file is not YAML: %w", err)
	}
	kind := metav1.TypeMeta{}
	if err := json.Unmarshal(content, &kind); err != nil || kind.Kind != "ValdRelease" || kind.APIVersion != valdv1.GroupVersion.String() {
		return fmt.Errorf("the file must contain a ValdRelease of %s", valdv1.GroupVersion)
	}
	template, unknownKeys, err := parseLayer(content)
	if err != nil {
		return fmt.Errorf("the file does not contain a valid ValdRelease: %w", err)
	}
	if len(unknownKeys) > 0 {
		return fmt.Errorf("the file has %s next to spec: put all settings under spec", strings.Join(unknownKeys, ", "))
	}
	for _, field := range notInChart {
		unstructured.RemoveNestedField(template.spec, field...)
	}
	// Drop nulls, which have no effect in the base layer.
	c.template = layer{}.mergedWith(template)
	return nil
}
