package kptfile

import (
	"fmt"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/internal/fields"
)

const (
	topDownAnnotation       = "kpt.dev/bfs-rendering"
	saveOnFailureAnnotation = "kpt.dev/save-on-render-failure"
)

// RendersTopDown reports whether the Kptfile requests rendering packages before their subpackages.
func RendersTopDown(resource *content.Resource) bool {
	return strings.EqualFold(resource.GetAnnotations()[topDownAnnotation], "true")
}

// document has every field of kpt.dev/v1. Decode checks the pipeline, and tools write the status.
type document struct {
	APIVersion                        string `yaml:"apiVersion"`
	Kind, Pipeline, Inventory, Status yaml.Node
	Metadata                          struct{ Name, Namespace, Labels, Annotations yaml.Node }
	Upstream                          struct {
		Type           string
		Git            struct{ Repo, Directory, Ref string }
		UpdateStrategy string `yaml:"updateStrategy"`
	}
	UpstreamLock struct {
		Type, Generic yaml.Node
		Git           struct{ Repo, Directory, Ref, Commit string }
	} `yaml:"upstreamLock"`
	Info struct {
		Info                                              `yaml:",inline"`
		Site, Emails, License, Description, Keywords, Man yaml.Node
		LicenseFile                                       string `yaml:"licenseFile"`
	}
}

// Warnings returns a warning for each Kptfile field that has no effect.
func Warnings(resource *content.Resource) []string {
	var warnings []string
	for _, field := range fields.Unknown[document](resource.YNode()) {
		warnings = append(warnings, fmt.Sprintf("unknown field %s is ignored: fix or remove it", field.Path))
	}
	if resource.Field("inventory") != nil {
		warnings = append(warnings, "inventory is ignored: only kpt live uses it")
	}
	if strings.EqualFold(resource.GetAnnotations()[saveOnFailureAnnotation], "true") {
		warnings = append(warnings, "annotation "+saveOnFailureAnnotation+" is ignored: no file changes if a function fails")
	}
	return warnings
}
