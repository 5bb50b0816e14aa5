package kptfile

import (
	"fmt"
	"path"
	"slices"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/internal/fields"
)

// Kptfile is the subset of kpt's Kptfile that the hub uses. It is decoded as YAML rather than JSON, so that string
// fields accept numbers.
type Kptfile struct {
	Upstream struct {
		// UpdateStrategy is the default strategy for upgrades.
		UpdateStrategy string `yaml:"updateStrategy"`
	} `yaml:"upstream"`
	UpstreamLock struct {
		Git struct {
			Repo      string `yaml:"repo"`
			Directory string `yaml:"directory"`
			Commit    string `yaml:"commit"`
		} `yaml:"git"`
	} `yaml:"upstreamLock"`
	Info     Info     `yaml:"info"`
	Pipeline Pipeline `yaml:"pipeline"`
	Status   Status   `yaml:"status"`
}

// Info is descriptive package metadata.
type Info struct {
	// ReadinessGates are conditions that must be True before the package is ready for use.
	ReadinessGates []struct {
		ConditionType string `yaml:"conditionType"`
	} `yaml:"readinessGates"`
}

// Status holds the conditions that functions and users set on a package.
type Status struct {
	Conditions []struct {
		Type   string `yaml:"type"`
		Status string `yaml:"status"`
	} `yaml:"conditions"`
}

// UnmetGates returns the readiness gates whose conditions are not True.
func (k *Kptfile) UnmetGates() []string {
	met := map[string]bool{}
	for _, condition := range k.Status.Conditions {
		met[condition.Type] = condition.Status == "True"
	}
	var unmet []string
	for _, gate := range k.Info.ReadinessGates {
		if !met[gate.ConditionType] {
			unmet = append(unmet, gate.ConditionType)
		}
	}
	return unmet
}

// Pipeline lists the functions of a package. Validators are read-only and run after all mutators.
type Pipeline struct {
	Mutators   []Function `yaml:"mutators"`
	Validators []Function `yaml:"validators"`
}

// Function is one step of a pipeline.
type Function struct {
	Image string `yaml:"image"`
	Exec  string `yaml:"exec"`
	// Name distinguishes functions with the same image. Tag sets or overrides the image version.
	Name string `yaml:"name"`
	Tag  string `yaml:"tag"`
	// ConfigPath names a package file with the function's configuration. ConfigMap is the inline alternative.
	ConfigPath string            `yaml:"configPath"`
	ConfigMap  map[string]string `yaml:"configMap"`
	// Selectors and Exclude filter the function's input. Empty Selectors match all objects.
	Selectors []Selector `yaml:"selectors"`
	Exclude   []Selector `yaml:"exclude"`
}

// Selector matches objects that satisfy all of its fields.
type Selector struct {
	APIVersion  string            `yaml:"apiVersion"`
	Kind        string            `yaml:"kind"`
	Name        string            `yaml:"name"`
	Namespace   string            `yaml:"namespace"`
	Labels      map[string]string `yaml:"labels"`
	Annotations map[string]string `yaml:"annotations"`
}

// Matches reports whether the selector matches the object.
func (s Selector) Matches(resource *content.Resource) bool {
	return matches(s.APIVersion, resource.GetApiVersion()) && matches(s.Kind, resource.GetKind()) &&
		matches(s.Name, resource.GetName()) && matches(s.Namespace, resource.GetNamespace()) &&
		includes(resource.GetLabels(), s.Labels) && includes(resource.GetAnnotations(), s.Annotations)
}

func matches(wanted, actual string) bool { return wanted == "" || wanted == actual }

func includes(all, wanted map[string]string) bool {
	for key, value := range wanted {
		if actual, ok := all[key]; !ok || actual != value {
			return false
		}
	}
	return true
}

// Decode decodes a Kptfile. An unknown pipeline field is an error, because ignoring it would render a different
// package.
func Decode(resource *content.Resource) (*Kptfile, error) {
	var decoded Kptfile
	if err := resource.YNode().Decode(&decoded); err != nil {
		return nil, fmt.Errorf("%s: the Kptfile cannot be read: %w", resource.Place(), err)
	}
	if pipeline := resource.Field("pipeline"); pipeline != nil {
		if unknown := fields.Unknown[Pipeline](pipeline.Value.YNode()); len(unknown) > 0 {
			return nil, fmt.Errorf("%s: unknown field pipeline.%s: fix or remove it", resource.PlaceOf(unknown[0].Key), unknown[0].Path)
		}
	}
	for _, function := range slices.Concat(decoded.Pipeline.Mutators, decoded.Pipeline.Validators) {
		if function.ConfigPath != "" && len(function.ConfigMap) > 0 {
			return nil, fmt.Errorf("%s: function %s has both configPath and configMap: remove one of them", resource.Place(), function.Image)
		}
	}
	return &decoded, nil
}

// Read reads the Kptfile of a package.
func Read(files content.Files) (*Kptfile, error) {
	resources, err := content.Parse(content.KptfileName, files[content.KptfileName])
	if err != nil {
		return nil, err
	}
	return Decode(resources[0])
}

// Edit applies edits to the Kptfile in folder, preserving comments and field order.
func Edit(files content.Files, folder string, edits ...yaml.Filter) error {
	name := path.Join(folder, content.KptfileName)
	resources, err := content.Parse(name, files[name])
	if err != nil {
		return err
	}
	for _, edit := range edits {
		if err := resources[0].PipeE(edit); err != nil {
			return fmt.Errorf("change %s: %w", name, err)
		}
	}
	written, err := content.Files{name: files[name]}.Write(resources)
	if err != nil {
		return err
	}
	files[name] = written[name]
	return nil
}
