package task

import (
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"strings"

	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// initialize adds the files of a new package, without overwriting existing files.
func initialize(files content.Files, spec v1alpha1.PackageInitTaskSpec, config Config) (content.Files, error) {
	name := path.Base(config.Name)
	if spec.Subpackage != "" {
		name = path.Base(spec.Subpackage)
	}
	kptfile, err := newKptfile(name, spec)
	if err != nil {
		return nil, err
	}
	result := maps.Clone(files)
	if result == nil {
		result = content.Files{}
	}
	for file, text := range map[string]string{
		content.KptfileName: kptfile,
		"README.md":         "# " + name + "\n\n" + strings.TrimSpace(spec.Description) + "\n",
		content.ContextFile: function.NewContext("example"),
	} {
		filePath := path.Join(spec.Subpackage, file)
		if _, exists := result[filePath]; !exists {
			result[filePath] = text
		}
	}
	return result, nil
}

func newKptfile(name string, spec v1alpha1.PackageInitTaskSpec) (string, error) {
	type info struct {
		Site        string   `json:"site,omitempty"`
		Description string   `json:"description,omitempty"`
		Keywords    []string `json:"keywords,omitempty"`
	}
	infoJSON, err := json.Marshal(map[string]info{"info": {spec.Site, spec.Description, spec.Keywords}})
	if err != nil {
		return "", err
	}
	infoYAML, err := yaml.JSONToYAML(infoJSON)
	if err != nil {
		return "", fmt.Errorf("write the Kptfile: %w", err)
	}
	return "apiVersion: " + content.KptfileVersion + "\nkind: Kptfile\nmetadata:\n  name: " + name +
		"\n  annotations:\n    config.kubernetes.io/local-config: \"true\"\n" + string(infoYAML), nil
}
