package hubcheck

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/installation"
	"wheelwright.dev/wheelwright/manifests/charts"
)

const chartPath = "manifests/charts/" + charts.Hub

func (h *hub) installCommand() string {
	return fmt.Sprintf("helm upgrade --install %s %s --namespace %s --create-namespace --reset-then-reuse-values --set image=IMAGE%s",
		charts.Hub, installation.Path(chartPath), h.namespace, strings.Replace(terminal.Context, "--context", "--kube-context", 1))
}

func (h *hub) checkCRDs(ctx context.Context, findings *Findings) error {
	chart, err := charts.Load(charts.Hub)
	if err != nil {
		return err
	}
	var missing, outdated, newer []string
	for _, file := range chart.CRDObjects() {
		var want, live apiextensionsv1.CustomResourceDefinition
		if err := yaml.Unmarshal(file.File.Data, &want); err != nil {
			return err
		}
		switch err := h.Get(ctx, client.ObjectKeyFromObject(&want), &live); {
		case apierrors.IsNotFound(err):
			missing = append(missing, want.Name)
		case err != nil:
			return err
		case slices.EqualFunc(want.Spec.Versions, live.Spec.Versions, sameSchema):
		case extends(fieldsOf(&live), fieldsOf(&want)):
			newer = append(newer, want.Name)
		default:
			outdated = append(outdated, want.Name)
		}
	}
	switch total := len(chart.CRDObjects()); {
	case len(missing) == total:
		findings.add(Warning, "not installed", h.installCommand())
	case len(newer) > 0: // applying this program's CRDs would drop stored fields
		findings.add(Unknown, "newer than this program: "+strings.Join(newer, ", "), "run the check with the wheel of the hub's version")
	case len(missing)+len(outdated) > 0:
		findings.add(Error, "missing, or different from this program's: "+strings.Join(append(missing, outdated...), ", "),
			command("kubectl apply --server-side --force-conflicts -f %s", installation.Path(chartPath+"/crds")))
	default:
		findings.add(OK, fmt.Sprintf("all %d are up to date", total), "")
	}
	return nil
}

// sameSchema ignores selectableFields, which Kubernetes 1.30 drops.
func sameSchema(a, b apiextensionsv1.CustomResourceDefinitionVersion) bool {
	a.SelectableFields, b.SelectableFields = nil, nil
	return equality.Semantic.DeepEqual(a, b)
}

func extends(a, b sets.Set[string]) bool { return len(a) > len(b) && a.IsSuperset(b) }

// fieldsOf returns the paths of all fields in all versions. Releases only add to them.
func fieldsOf(crd *apiextensionsv1.CustomResourceDefinition) sets.Set[string] {
	fields := sets.New[string]()
	var walk func(string, *apiextensionsv1.JSONSchemaProps)
	walk = func(path string, schema *apiextensionsv1.JSONSchemaProps) {
		if schema == nil {
			return
		}
		fields.Insert(path)
		for name, property := range schema.Properties {
			walk(path+"."+name, &property)
		}
		if schema.Items != nil {
			walk(path, schema.Items.Schema)
		}
		if schema.AdditionalProperties != nil {
			walk(path, schema.AdditionalProperties.Schema)
		}
	}
	for _, version := range crd.Spec.Versions {
		walk(version.Name, version.Schema.OpenAPIV3Schema) // the API server requires a schema
	}
	return fields
}

func (h *hub) checkManager(ctx context.Context, findings *Findings) error {
	addons := &addonv1alpha1.ClusterManagementAddOnList{}
	if err := h.listOptional(ctx, addons); err != nil {
		return err
	}
	registered := slices.ContainsFunc(addons.Items, func(addon addonv1alpha1.ClusterManagementAddOn) bool { return addon.Name == dispatch.AddonName })
	manager := &appsv1.Deployment{}
	switch err := h.Get(ctx, client.ObjectKey{Namespace: h.namespace, Name: charts.Hub}, manager); {
	case apierrors.IsNotFound(err) && registered:
		findings.add(Error, "the addon is registered, but the hub manager is not in namespace "+h.namespace,
			"pass its namespace with --namespace, or run "+h.installCommand())
	case apierrors.IsNotFound(err):
		findings.add(Warning, "not installed", h.installCommand())
	case err != nil:
		return err
	case !registered:
		findings.add(Error, "the ClusterManagementAddOn "+dispatch.AddonName+" is missing", h.installCommand())
	case manager.Status.AvailableReplicas == 0:
		findings.add(Error, "no replica is available",
			command("find the cause with kubectl describe deployments,pods -n %s -l app.kubernetes.io/name=%s", h.namespace, charts.Hub))
	default:
		findings.add(OK, fmt.Sprintf("%d of %d replicas are available", manager.Status.AvailableReplicas, manager.Status.Replicas), "")
	}
	return nil
}
