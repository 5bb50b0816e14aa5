package upstream

import (
	"bytes"
	_ "embed"
	"fmt"
	"io/fs"
	"path"
	"strings"
	"text/template"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/ocm/rbac"
)

const (
	hubNamespace  = "open-cluster-management-hub"
	bootNamespace = "open-cluster-management"
	// ServiceAccounts of the OCM components other than the work agent.
	registrationController = "registration-controller-sa"
	placementController    = "placement-controller-sa"
	addonManager           = "addon-manager-controller-sa"
	registrationAgent      = "klusterlet-registration-sa"
	// bootstrapAccount is the ServiceAccount that clusters register with.
	bootstrapAccount = "agent-registration-bootstrap"
)

// values holds the template values for the OCM operator's manifests. Features not listed here are disabled.
var values = map[string]any{
	"ClusterManagerName":         "cluster-manager",
	"ClusterManagerNamespace":    hubNamespace,
	"KlusterletName":             "klusterlet",
	"KlusterletNamespace":        rbac.AgentNamespace,
	"AgentNamespace":             rbac.AgentNamespace,
	"RegistrationServiceAccount": registrationAgent,
	"WorkServiceAccount":         rbac.SpokeServiceAccount,
	"Labels":                     map[string]string{},
	"RegistrationDriver":         map[string]string{"AuthType": ""},
}

// Objects that OCM's operator creates in code, or expects an administrator to create.
var (
	//go:embed hub.yaml
	hubBasics []byte
	//go:embed spoke.yaml
	spokeBasics []byte
)

// hubManifests returns the CRDs and RBAC objects that the release's operator installs on a hub.
func hubManifests(source fs.FS) ([]*unstructured.Unstructured, error) {
	return render(source, "manifests/cluster-manager/hub/*/*.yaml", hubBasics)
}

// spokeManifests is like hubManifests for a managed cluster.
func spokeManifests(source fs.FS) ([]*unstructured.Unstructured, error) {
	return render(source, "manifests/klusterlet/*/*.yaml", spokeBasics)
}

func render(source fs.FS, pattern string, basics []byte) ([]*unstructured.Unstructured, error) {
	files, err := fs.Glob(source, pattern)
	if err != nil {
		return nil, err
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("OCM's release has no %s: take the whole folder manifests of its sources", pattern)
	}
	objects, err := apply.Decode(bytes.NewReader(basics))
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		if !shouldInstall(path.Base(file)) {
			continue
		}
		rendered, err := renderFile(source, file)
		if err != nil {
			return nil, fmt.Errorf("rendering %s of OCM: %w", file, err)
		}
		objects = append(objects, rendered...)
	}
	apply.Sort(objects)
	return objects, nil
}

// shouldInstall excludes manifests that need an operator, a Service or an addon name.
func shouldInstall(file string) bool {
	return file != "service.yaml" && !strings.HasPrefix(file, "webhook-") && !strings.HasPrefix(file, "token-") &&
		!strings.HasSuffix(file, "deployment.yaml")
}

func renderFile(source fs.FS, file string) ([]*unstructured.Unstructured, error) {
	parsed, err := template.ParseFS(source, file)
	if err != nil {
		return nil, err
	}
	var text bytes.Buffer
	if err := parsed.Execute(&text, values); err != nil {
		return nil, err
	}
	objects, err := apply.Decode(&text)
	for _, object := range objects {
		// OCM's operator treats a trailing "-" as a request to remove the annotation.
		annotations := object.GetAnnotations()
		for name := range annotations {
			if strings.HasSuffix(name, "-") {
				delete(annotations, name)
			}
		}
		object.SetAnnotations(annotations)
	}
	return objects, err
}
