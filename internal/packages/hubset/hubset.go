package hubset

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// MaxObjects keeps the lists of objects and pending removals within the size of a Space's status.
const MaxObjects = 3000

// Object is one object to apply. It has only a name, a namespace, labels, annotations and a spec.
type Object struct {
	*unstructured.Unstructured
	// File is where it is declared.
	File string
}

// Set holds the objects that a package applies.
type Set struct {
	// Objects are in the order in which they are applied.
	Objects []Object
	// Notices name the files that contribute nothing.
	Notices []manifestset.Notice
	// Replaced lists the fields in which another user was replaced by the account.
	Replaced []string
}

// Account is the ServiceAccount that applies the objects. Its namespace is the default for objects without one.
type Account struct{ Namespace, Name string }

// AccountOf returns the account of a Space.
func AccountOf(space *changev1alpha1.Space) Account {
	return Account{Namespace: space.Namespace, Name: space.Spec.ServiceAccountName}
}

// User returns the account's Kubernetes username.
func (a Account) User() string { return "system:serviceaccount:" + a.Namespace + ":" + a.Name }

// Of returns the objects that a package applies. An error is the package's fault unless function.IsTemporary reports it or ctx is done.
func Of(ctx context.Context, files content.Files, account Account) (*Set, error) {
	manifests, err := manifestset.Of(ctx, files)
	switch {
	case err != nil:
		return nil, err
	case manifests.Chart != "":
		return nil, errors.New("a Helm chart cannot be applied to the hub: use manifests or a kustomization")
	case len(manifests.Objects) == 0:
		return nil, errors.New("there is nothing to apply to the hub: check the directory")
	case len(manifests.Objects) > MaxObjects:
		return nil, fmt.Errorf("there are %d objects, and a Space applies at most %d to the hub: split them among several Spaces", len(manifests.Objects), MaxObjects)
	}
	if err := manifests.Check(); err != nil {
		return nil, err
	}
	set, places := &Set{Notices: manifests.Notices}, map[changev1alpha1.HubObject]string{}
	var problems []string
	for _, resource := range manifests.Objects {
		object, err := set.read(resource, account)
		if err == nil && places[ID(object)] != "" {
			err = fmt.Errorf("it is also declared at %s: remove one of them", places[ID(object)])
		}
		if err != nil {
			problems = append(problems, fmt.Sprintf("%s: %s %s: %v", resource.Place(), resource.GetKind(), resource.GetName(), err))
			continue
		}
		places[ID(object)], set.Objects = resource.Place(), append(set.Objects, Object{object, resource.File})
	}
	if len(problems) > 0 {
		return nil, errors.New(Summary(problems))
	}
	slices.SortFunc(set.Objects, func(a, b Object) int {
		return cmp.Or(cmp.Compare(position(a), position(b)), cmp.Compare(ID(a).String(), ID(b).String()))
	})
	return set, nil
}

// Summary joins the first few problems into one line.
func Summary(problems []string) string {
	const maxProblems = 5
	if len(problems) > maxProblems {
		return fmt.Sprintf("%s; and %d more", strings.Join(problems[:maxProblems], "; "), len(problems)-maxProblems)
	}
	return strings.Join(problems, "; ")
}

// position puts Spaces that target the hub last: one of them may be the Space that applies this set, with another source or account.
func position(object Object) int {
	if isHub, _, _ := unstructured.NestedBool(object.Object, "spec", "target", "hub"); isHub {
		return len(Kinds)
	}
	return rank(object.GroupVersionKind().GroupKind())
}

// hubAnnotations are set on the hub, and are wrong in a file that was exported from there.
var hubAnnotations = []string{
	changev1alpha1.AppliedByAnnotation, changev1alpha1.AppliedKeysAnnotation, changev1alpha1.ChangedByAnnotation, changev1alpha1.ChangedAtAnnotation,
	corev1.LastAppliedConfigAnnotation,
}

func (s *Set) read(resource *content.Resource, account Account) (*unstructured.Unstructured, error) {
	at := rank(schema.GroupKind{Group: resource.Group(), Kind: resource.GetKind()})
	if at < 0 {
		return nil, errors.New("this kind cannot be applied to the hub: only Spaces, Repositories, ChangeWindows, definitions, Namespaces, ManagedClusterSetBindings and Placements can")
	}
	kind := Kinds[at]
	if version := kind.GroupVersion().String(); resource.GetApiVersion() != version {
		return nil, fmt.Errorf("its apiVersion must be %s", version)
	}
	declared, err := decode(resource, kind)
	if err != nil {
		return nil, err
	}
	if declared.Name == "" { // hooks on clusters can have a generateName
		return nil, errors.New("it has no metadata.name")
	}
	if declared.Annotations[changev1alpha1.OwnedByAnnotation] != "" {
		return nil, errors.New("it is the variant of a stage, which the hub creates from the base: remove it from git")
	}
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(kind.GroupVersionKind)
	object.SetName(declared.Name)
	if kind.Namespaced { // kustomize also sets the namespace of cluster-scoped kinds that it does not know
		object.SetNamespace(cmp.Or(declared.Namespace, account.Namespace))
	}
	for _, key := range hubAnnotations {
		delete(declared.Annotations, key)
	}
	object.SetLabels(declared.Labels)
	object.SetAnnotations(declared.Annotations)
	if kind.Kind != KindNamespace { // its spec has only the finalizers of Kubernetes
		object.Object["spec"] = declared.Spec
	}
	if kind.Kind == KindSpace {
		s.setAuthor(object, declared.Spec, account)
	}
	return object, nil
}

// document holds the fields common to all Kinds.
type document struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Spec              map[string]any `json:"spec"`
}

// decode rejects unknown fields, which would otherwise be silently ignored.
func decode(resource *content.Resource, kind Kind) (*document, error) {
	text, err := resource.MarshalJSON()
	if err != nil {
		return nil, err
	}
	var fields map[string]any
	if err := utiljson.Unmarshal(text, &fields); err != nil {
		return nil, err
	}
	delete(fields, "status")
	declared := &document{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(fields, declared, true); err != nil {
		return nil, err
	}
	if declared.Spec == nil {
		declared.Spec = map[string]any{}
	}
	if kind.New == nil {
		return declared, nil
	}
	return declared, runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(fields, kind.New(), true)
}

// setAuthor sets the Space fields that admission policies require to match the requesting user.
func (s *Set) setAuthor(space *unstructured.Unstructured, spec map[string]any, account Account) {
	set := func(fields map[string]any, key, path string) {
		if other, _ := fields[key].(string); other != "" && other != account.User() {
			s.Replaced = append(s.Replaced, fmt.Sprintf("%s of %s", path, ID(space)))
		}
		fields[key] = account.User()
	}
	if spec["git"] != nil || spec["cloneUpstream"] == true || spec["workflow"] != nil || spec["proposedBy"] != nil { // stages can clone
		set(spec, "proposedBy", "spec.proposedBy")
	}
	if orders, isSet := spec["automaticOrders"].(map[string]any); isSet {
		set(orders, "author", "spec.automaticOrders.author")
	}
}
