// Package priortool creates objects as Flux, Argo CD and Fleet would: with their field managers, labels and
// annotations, and their source object. No controller runs; test/flux tests against Flux itself. Start with Tool.
package priortool

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"helm.sh/helm/v3/pkg/action"
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/kube"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

const waitTimeout = 3 * time.Minute

// Tool simulates one delivery mode of a tool. Its source object is named after its namespace.
type Tool struct {
	Name, Manager string
	serverSide    bool
	// mark returns the labels and annotations of an object.
	mark func(source string, object *unstructured.Unstructured) (labels.Set, labels.Set)
	// The source has this type and spec. stop is the merge patch that suspends it.
	apiVersion, kind, spec, stop string
}

func fluxLabels(group string) func(string, *unstructured.Unstructured) (labels.Set, labels.Set) {
	return func(source string, _ *unstructured.Unstructured) (labels.Set, labels.Set) {
		return labels.Set{group + "/name": source, group + "/namespace": source}, nil
	}
}

func argoID(source string, object *unstructured.Unstructured) (labels.Set, labels.Set) {
	kind := object.GroupVersionKind()
	return nil, labels.Set{"argocd.argoproj.io/tracking-id": fmt.Sprintf("%s:%s/%s:%s/%s", source, kind.Group, kind.Kind, object.GetNamespace(), object.GetName())}
}

func argoLabel(source string, _ *unstructured.Unstructured) (labels.Set, labels.Set) {
	return labels.Set{"app.kubernetes.io/instance": source}, nil
}

func fleetID(source string, _ *unstructured.Unstructured) (labels.Set, labels.Set) {
	return labels.Set{"objectset.rio.cattle.io/hash": "0123"}, labels.Set{"objectset.rio.cattle.io/id": "default-" + source}
}

const (
	suspend            = `{"spec":{"suspend":true}}`
	automated, manual  = `{syncPolicy: {automated: {selfHeal: true}}}`, `{"spec":{"syncPolicy":null}}`
	argoAPI, argoKind  = "argoproj.io/v1alpha1", "Application"
	kustomize, helmAPI = "kustomize.toolkit.fluxcd.io", "helm.toolkit.fluxcd.io"
)

// The tools.
var (
	FluxKustomization = Tool{"Flux Kustomization", "kustomize-controller", true, fluxLabels(kustomize), kustomize + "/v1", "Kustomization", "{}", suspend}
	FluxHelmRelease   = Tool{"Flux HelmRelease", "helm-controller", true, fluxLabels(helmAPI), helmAPI + "/v2", "HelmRelease", "{}", suspend}
	ArgoClientSide    = Tool{"Argo CD Application", "argocd-controller", false, argoID, argoAPI, argoKind, automated, manual}
	ArgoServerSide    = Tool{"Argo CD Application", "argocd-controller", true, argoID, argoAPI, argoKind, automated, manual}
	ArgoWithLabels    = Tool{"Argo CD Application", "argocd-application-controller", false, argoLabel, argoAPI, argoKind, automated, manual}
	Fleet             = Tool{"Fleet BundleDeployment", "fleetagent", false, fleetID, "fleet.cattle.io/v1alpha1", "BundleDeployment", "{}", `{"spec":{"paused":true}}`}
)

// CRD returns a definition of the source's kind that accepts any fields.
func (tool Tool) CRD(t testing.TB) *unstructured.Unstructured {
	group, version, _ := strings.Cut(tool.apiVersion, "/")
	return Decode(t, "", fmt.Sprintf(`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: %[3]ss.%[1]s},
spec: {group: %[1]s, scope: Namespaced, names: {kind: %[4]s, plural: %[3]ss}, versions: [{name: %[2]s, served: true, storage: true,
schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}`, group, version, strings.ToLower(tool.kind), tool.kind))[0]
}

func (tool Tool) source(t testing.TB, namespace string) *unstructured.Unstructured {
	return Decode(t, namespace, fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: %s}, spec: %s}", tool.apiVersion, tool.kind, namespace, tool.spec))[0]
}

// Start creates an active source, and its CRD if that is missing.
func (tool Tool) Start(t testing.TB, cluster client.Client, namespace string) {
	t.Helper()
	testkit.Must(t, client.IgnoreAlreadyExists(cluster.Create(t.Context(), tool.CRD(t))))
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error { return cluster.Create(ctx, tool.source(t, namespace)) })
}

// Suspend makes the source inactive.
func (tool Tool) Suspend(t testing.TB, cluster client.Client, namespace string) {
	t.Helper()
	testkit.Must(t, cluster.Patch(t.Context(), tool.source(t, namespace), client.RawPatch(types.MergePatchType, []byte(tool.stop))))
}

// Deliver creates or changes the objects of a manifest for the source of a namespace, and returns them.
func (tool Tool) Deliver(t testing.TB, cluster client.Client, namespace, manifest string) []*unstructured.Unstructured {
	t.Helper()
	objects, owner := Decode(t, namespace, manifest), client.FieldOwner(tool.Manager)
	for _, object := range objects {
		tool.addMarks(namespace, object)
		if tool.serverSide {
			testkit.Must(t, cluster.Patch(t.Context(), object, client.Apply, owner, client.ForceOwnership))
			continue
		}
		if tool.kind == argoKind {
			last, err := object.MarshalJSON()
			testkit.Must(t, err)
			object.SetAnnotations(labels.Merge(object.GetAnnotations(), labels.Set{corev1.LastAppliedConfigAnnotation: string(last)}))
		}
		if err := cluster.Create(t.Context(), object, owner); err != nil {
			testkit.Must(t, client.IgnoreAlreadyExists(err))
			testkit.Must(t, cluster.Patch(t.Context(), object, client.Merge, owner))
		}
	}
	return objects
}

func (tool Tool) addMarks(source string, object *unstructured.Unstructured) {
	marks, annotations := tool.mark(source, object)
	if marks != nil {
		object.SetLabels(labels.Merge(object.GetLabels(), marks))
	}
	if annotations != nil {
		object.SetAnnotations(labels.Merge(object.GetAnnotations(), annotations))
	}
}

// Release creates two revisions of a Helm release for a namespace's source, and returns its objects. config determines
// where the records are stored.
func (tool Tool) Release(t testing.TB, cluster client.Client, config *action.Configuration, source, target, name string, helmChart *chart.Chart) (objects []*unstructured.Unstructured) {
	t.Helper()
	config.KubeClient.(*kube.Client).Namespace = target
	install, upgrade := action.NewInstall(config), action.NewUpgrade(config)
	install.ReleaseName, install.Namespace, install.DisableOpenAPIValidation, install.PostRenderer = name, target, true, marker{tool, source}
	upgrade.Namespace, upgrade.DisableOpenAPIValidation, upgrade.PostRenderer = target, true, install.PostRenderer
	_, err := install.Run(helmChart, nil)
	testkit.Must(t, err)
	record, err := upgrade.Run(name, helmChart, nil)
	testkit.Must(t, err)
	built, err := config.KubeClient.Build(strings.NewReader(record.Manifest), false)
	testkit.Must(t, err)
	for _, info := range built {
		objects = append(objects, tool.renameManager(t, cluster, info))
	}
	return objects
}

// renameManager transfers an object's fields to the tool's manager. Helm's manager name cannot be set instead, because
// it is global to the process.
func (tool Tool) renameManager(t testing.TB, cluster client.Client, info *resource.Info) *unstructured.Unstructured {
	live := info.Object.(*unstructured.Unstructured)
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		if err := cluster.Get(ctx, client.ObjectKeyFromObject(live), live); err != nil {
			return err
		}
		entries := live.GetManagedFields()
		for i := range entries {
			if entries[i].Subresource == "" {
				entries[i].Manager = tool.Manager
			}
		}
		live.SetManagedFields(entries)
		return cluster.Update(ctx, live)
	})
	return live
}

// marker is a post-renderer that adds the marks of a tool.
type marker struct {
	tool   Tool
	source string
}

func (m marker) Run(manifest *bytes.Buffer) (*bytes.Buffer, error) {
	objects, err := apply.Decode(manifest)
	if err != nil {
		return nil, err
	}
	marked := &bytes.Buffer{}
	for _, object := range objects {
		m.tool.addMarks(m.source, object)
		encoded, err := yaml.Marshal(object.Object)
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(marked, "---\n%s", encoded)
	}
	return marked, nil
}

// Decode reads a manifest whose objects are all in one namespace.
func Decode(t testing.TB, namespace, manifest string) []*unstructured.Unstructured {
	t.Helper()
	objects, err := apply.Decode(strings.NewReader("---\n" + manifest))
	testkit.Must(t, err)
	for _, object := range objects {
		object.SetNamespace(namespace)
	}
	return objects
}

// Current returns the live state of object.
func Current(t testing.TB, cluster client.Client, object *unstructured.Unstructured) *unstructured.Unstructured {
	t.Helper()
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(object.GroupVersionKind())
	testkit.Must(t, cluster.Get(t.Context(), client.ObjectKeyFromObject(object), live))
	return live
}

// WantAdopted checks that objects still have their UID and generation, and that a field manager has no fields on them any more.
func WantAdopted(t testing.TB, cluster client.Client, objects []*unstructured.Unstructured, manager string) {
	t.Helper()
	for _, before := range objects {
		live := Current(t, cluster, before)
		if live.GetUID() != before.GetUID() || live.GetGeneration() != before.GetGeneration() {
			t.Errorf("%s %s has another UID or generation:\nbefore %v\nafter  %v", live.GetKind(), live.GetName(), before.Object, live.Object)
		}
		for _, entry := range live.GetManagedFields() {
			if entry.Manager == manager {
				t.Errorf("%s still owns fields of %s %s: %s", manager, live.GetKind(), live.GetName(), entry.FieldsV1.Raw)
			}
		}
	}
}

// Workload returns a Deployment, a Service, a ConfigMap and a Secret named web. Optional adds a field to three of them.
func Workload(image string, optional bool) string {
	env, port, key := "", "", ""
	if optional {
		env, port, key = ", {name: OPTIONAL, value: x}", ", {name: optional, port: 81}", ", optional: x"
	}
	return fmt.Sprintf(`apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - {name: web, image: %q, ports: [{containerPort: 80}], resources: {limits: {cpu: "0.1"}}, env: [{name: MODE, value: fast}%s]}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{name: http, port: 80}%s]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data: {color: red%s}
---
apiVersion: v1
kind: Secret
metadata: {name: web}
stringData: {token: first-token}
`, image, env, port, key)
}

// WantNoOptional checks that the optional fields of Workload are gone from objects.
func WantNoOptional(t testing.TB, cluster client.Client, objects []*unstructured.Unstructured) {
	t.Helper()
	for _, object := range objects {
		live := Current(t, cluster, object)
		if content := fmt.Sprint(live.Object["spec"], live.Object["data"]); strings.Contains(strings.ToLower(content), "optional") {
			t.Errorf("%s %s still has a field that is not rendered: %s", live.GetKind(), live.GetName(), content)
		}
	}
}
