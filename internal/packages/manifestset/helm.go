package manifestset

import (
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// NameFromSpaceAnnotation gives an Application the name of the Space that releases it, so that the variants of a package can share a
// namespace of the hub.
const NameFromSpaceAnnotation = "change.wheelwright.dev/name-from-space"

const applicationFile = "application.yaml"

// HelmProperties are properties of the built-in type helm.
type HelmProperties struct {
	Chart                string                       `json:"chart"`
	Repository           string                       `json:"repository,omitempty"`
	Version              string                       `json:"version,omitempty"`
	Digest               string                       `json:"digest,omitempty"`
	CredentialsSecretRef *corev1.LocalObjectReference `json:"credentialsSecretRef,omitempty"`
	CASecretRef          *corev1.LocalObjectReference `json:"caSecretRef,omitempty"`
	ReleaseName          string                       `json:"releaseName,omitempty"`
	TakeOver             bool                         `json:"takeOver,omitempty"`
	SkipCRDs             bool                         `json:"skipCRDs,omitempty"`
	Values               map[string]any               `json:"values,omitempty"`
	IntegerValues        []string                     `json:"integerValues,omitempty"`
	HelmOptions
}

// HelmOptions holds the properties for a chart's patches, target namespace and tests.
type HelmOptions struct {
	Patches         []corev1alpha1.HelmPatch `json:"patches,omitempty"`
	TargetNamespace string                   `json:"targetNamespace,omitempty"`
	CreateNamespace bool                     `json:"createNamespace,omitempty"`
	Test            bool                     `json:"test,omitempty"`
	TestTimeout     *metav1.Duration         `json:"testTimeout,omitempty"`
}

// HelmOptionsOf returns the options that a Space sets.
func HelmOptionsOf(helm changev1alpha1.GitHelm) HelmOptions {
	return HelmOptions{
		Patches: helm.Patches, TargetNamespace: helm.TargetNamespace, CreateNamespace: helm.CreateNamespace, Test: helm.Test, TestTimeout: helm.TestTimeout,
	}
}

// AddHelmApplication adds an Application with one component of type helm to a package. Each Space releases it under its own name.
func AddHelmApplication(files content.Files, name string, properties HelmProperties) error {
	metadata, err := json.Marshal(struct {
		Name        string            `json:"name"`
		Annotations map[string]string `json:"annotations,omitempty"`
	}{name, map[string]string{NameFromSpaceAnnotation: "true"}})
	if err != nil {
		return err
	}
	encoded, err := json.Marshal(properties)
	if err != nil {
		return fmt.Errorf("encoding the values: %w", err)
	}
	text, err := yaml.JSONToYAML(fmt.Appendf(nil, `{"apiVersion": "core.wheelwright.dev/v1alpha1", "kind": "Application", "metadata": %s,
"spec": {"components": [{"name": "chart", "type": "helm", "properties": %s}]}}`, metadata, encoded))
	files[applicationFile] = string(text)
	return err
}
