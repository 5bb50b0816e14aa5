package takeover

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

var (
	kustomization    = schema.GroupKind{Group: kustomizeGroup, Kind: "Kustomization"}
	helmRelease      = schema.GroupKind{Group: helmGroup, Kind: "HelmRelease"}
	application      = schema.GroupKind{Group: "argoproj.io", Kind: "Application"}
	bundleDeployment = schema.GroupKind{Group: "fleet.cattle.io", Kind: "BundleDeployment"}
)

// Source is the object from which a tool reconciles other objects, such as a Flux Kustomization.
type Source struct {
	Tool Tool
	// Object has its kind, name and resource version.
	Object   *unstructured.Unstructured
	Resource schema.GroupVersionResource

	isActive bool
	// inventory has the IDs of the objects that it delivers. It is nil if they are not known.
	inventory sets.Set[string]
	// storage is the namespace with the records of a HelmRelease.
	storage string
}

func (s *Source) String() string {
	return fmt.Sprintf("%s %s %s", s.Tool, s.Object.GetKind(), client.ObjectKeyFromObject(s.Object))
}

// Remedy explains how to stop the source from reconciling.
func (s *Source) Remedy() string {
	switch s.Tool {
	case Flux:
		return fmt.Sprintf("run flux suspend %s %s -n %s", strings.ToLower(s.Object.GetKind()), s.Object.GetName(), s.Object.GetNamespace())
	case ArgoCD:
		return fmt.Sprintf("run argocd app set %s --sync-policy none", client.ObjectKeyFromObject(s.Object))
	}
	return "set keepResources, and then paused, in its GitRepo"
}

// reference identifies a source, as named by a tracking label or annotation. An empty namespace matches any.
type reference struct {
	tool            Tool
	kind            schema.GroupKind
	namespace, name string
}

// referencesOf returns the sources that the marks of an object name.
func referencesOf(object *unstructured.Unstructured) (found []reference) {
	labels, annotations := object.GetLabels(), object.GetAnnotations()
	for _, kind := range []schema.GroupKind{kustomization, helmRelease} {
		if namespace := labels[kind.Group+"/namespace"]; namespace != "" {
			found = append(found, reference{Flux, kind, namespace, labels[kind.Group+"/name"]})
		}
	}
	namespace, name, isQualified := strings.Cut(applicationOf(object), "_")
	if !isQualified {
		namespace, name = "", namespace
	}
	found = append(found, reference{ArgoCD, application, namespace, name})
	if bundle, ok := strings.CutPrefix(annotations[fleetID], "default-"); ok {
		found = append(found, reference{Fleet, bundleDeployment, "", strings.TrimSuffix(bundle, "-cattle-fleet-local-system")})
	}
	return slices.DeleteFunc(found, func(ref reference) bool {
		return len(validation.IsDNS1123Subdomain(ref.name)) > 0 || ref.namespace != "" && len(validation.IsDNS1123Label(ref.namespace)) > 0
	})
}

// applicationOf returns the name under which Argo CD tracks an object, or "".
func applicationOf(object *unstructured.Unstructured) string {
	// The ID is APPLICATION:GROUP/KIND:NAMESPACE/NAME. Argo CD ignores one that an operator has copied from another object.
	if id := strings.SplitN(object.GetAnnotations()[argoTrackingID], ":", 3); len(id) == 3 {
		if strings.HasSuffix(id[1], "/"+object.GetKind()) && strings.HasSuffix(id[2], "/"+object.GetName()) {
			return id[0]
		}
		return ""
	}
	if slices.ContainsFunc(object.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool { return managers[entry.Manager].tool == ArgoCD }) {
		return cmp.Or(object.GetLabels()[argoInstance], object.GetLabels()[commonInstance])
	}
	return object.GetLabels()[argoInstance]
}

// sourceFields is the union of the relevant fields of all four source kinds.
type sourceFields struct {
	Spec struct {
		Suspend, Paused  bool
		StorageNamespace string
		SyncPolicy       struct{ Automated *struct{ Enabled *bool } }
	}
	Operation *struct{}
	Status    struct {
		StorageNamespace string
		Conditions       []struct{ Type, Status string }
		Inventory        *struct{ Entries []struct{ ID string } }
		Resources        []struct{ Group, Kind, Namespace, Name string }
	}
}

func newSource(tool Tool, resource schema.GroupVersionResource, object *unstructured.Unstructured) (*Source, error) {
	var fields sourceFields
	encoded, err := object.MarshalJSON()
	if err == nil {
		err = json.Unmarshal(encoded, &fields)
	}
	if err != nil {
		return nil, err
	}
	source := &Source{Tool: tool, Resource: resource, Object: &unstructured.Unstructured{}, isActive: !fields.Spec.Suspend && !fields.Spec.Paused}
	source.Object.SetGroupVersionKind(object.GroupVersionKind())
	source.Object.SetNamespace(object.GetNamespace())
	source.Object.SetName(object.GetName())
	source.Object.SetResourceVersion(object.GetResourceVersion())
	switch tool {
	case Flux:
		source.storage = cmp.Or(fields.Status.StorageNamespace, fields.Spec.StorageNamespace, object.GetNamespace())
		// While it is not ready, it may have applied objects that the inventory lacks.
		if fields.Status.Inventory != nil && slices.Contains(fields.Status.Conditions, struct{ Type, Status string }{"Ready", "True"}) {
			source.inventory = sets.New[string]()
			for _, entry := range fields.Status.Inventory.Entries {
				source.inventory.Insert(entry.ID)
			}
		}
	case ArgoCD:
		automated := fields.Spec.SyncPolicy.Automated
		isSyncing, isPruning := fields.Operation != nil, object.GetDeletionTimestamp() != nil
		source.isActive = object.GetAnnotations()["argocd.argoproj.io/skip-reconcile"] != "true" &&
			(isSyncing || isPruning || automated != nil && (automated.Enabled == nil || *automated.Enabled))
		if len(fields.Status.Resources) > 0 && !isSyncing {
			source.inventory = sets.New[string]()
			for _, listed := range fields.Status.Resources {
				source.inventory.Insert(inventoryID(schema.GroupKind{Group: listed.Group, Kind: listed.Kind}, listed.Namespace, listed.Name))
			}
		}
	}
	return source, nil
}

// inventoryID has the format of Flux, which also replaces the colons in the names of RBAC objects.
func inventoryID(kind schema.GroupKind, namespace, name string) string {
	return strings.Join([]string{namespace, strings.ReplaceAll(name, ":", "__"), kind.Group, kind.Kind}, "_")
}

func (s *Source) reconciles(object *unstructured.Unstructured) bool {
	const switchKey = kustomizeGroup + "/reconcile"
	if s.Object.GetKind() == kustomization.Kind && cmp.Or(object.GetAnnotations()[switchKey], object.GetLabels()[switchKey]) == "disabled" {
		return false
	}
	return s.isActive && (s.inventory == nil || s.inventory.Has(inventoryID(object.GroupVersionKind().GroupKind(), object.GetNamespace(), object.GetName())))
}

// Finder looks up the sources of objects. It reads each source once, so use a new one for each pass. It is safe for concurrent use.
type Finder struct {
	reader client.Reader
	mapper meta.RESTMapper

	mutex sync.Mutex
	found map[reference][]*Source
}

// NewFinder returns a Finder. The reader must not have a cache.
func NewFinder(reader client.Reader, mapper meta.RESTMapper) *Finder {
	return &Finder{reader: reader, mapper: mapper, found: map[reference][]*Source{}}
}

// CheckReleased returns an *ActiveError if a source on this cluster reconciles an object.
func (f *Finder) CheckReleased(ctx context.Context, object *unstructured.Unstructured) error {
	_, err := f.check(ctx, object)
	return err
}

// check is CheckReleased, and also reports whether the object has any source on this cluster.
func (f *Finder) check(ctx context.Context, object *unstructured.Unstructured) (hasSource bool, err error) {
	for _, ref := range referencesOf(object) {
		sources, err := f.find(ctx, ref)
		if err != nil {
			return false, err
		}
		for _, source := range sources {
			if hasSource = true; source.reconciles(object) {
				return true, &ActiveError{Source: source, RecheckAfter: sourceRecheck}
			}
		}
	}
	return hasSource, nil
}

// StorageNamespace returns where Flux keeps the records of the release that an object belongs to, or "" if Flux did not install it. Once the
// HelmRelease is deleted, that is a guess.
func (f *Finder) StorageNamespace(ctx context.Context, object *unstructured.Unstructured) (string, error) {
	for _, ref := range referencesOf(object) {
		if ref.kind != helmRelease {
			continue
		}
		sources, err := f.find(ctx, ref)
		if err != nil || len(sources) == 0 {
			return ref.namespace, err
		}
		return sources[0].storage, nil
	}
	return "", nil
}

func (f *Finder) find(ctx context.Context, ref reference) ([]*Source, error) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if sources, known := f.found[ref]; known {
		return sources, nil
	}
	sources, err := f.read(ctx, ref)
	if err != nil && !meta.IsNoMatchError(err) && !apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("checking whether %s %s %s still reconciles it: %w", ref.tool, ref.kind.Kind, ref.name, err)
	}
	f.found[ref] = sources
	return sources, nil
}

func (f *Finder) read(ctx context.Context, ref reference) (sources []*Source, err error) {
	mapping, err := f.mapper.RESTMapping(ref.kind)
	if err != nil {
		return nil, err
	}
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(mapping.GroupVersionKind.GroupVersion().WithKind(ref.kind.Kind + "List"))
	if err := f.reader.List(ctx, list, client.InNamespace(ref.namespace), client.MatchingFields{metav1.ObjectNameField: ref.name}); err != nil {
		return nil, err
	}
	for i := range list.Items {
		source, err := newSource(ref.tool, mapping.Resource, &list.Items[i])
		if err != nil {
			return nil, err
		}
		sources = append(sources, source)
	}
	return sources, nil
}
