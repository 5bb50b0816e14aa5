package hubset

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// The kinds that have rules of their own.
const (
	KindNamespace  = "Namespace"
	KindRepository = "Repository"
	KindSpace      = "Space"
)

// Kind is a kind that a Space can apply to the hub.
type Kind struct {
	schema.GroupVersionKind
	Namespaced bool
	// NeedsConfirmation is true if deleting such an object can delete workloads, or the packages that they run.
	NeedsConfirmation bool
	// New returns an empty object. It is nil for the kinds of other projects, which may have more fields on the hub than in this program.
	New func() client.Object
}

// Kinds are in the order in which they are applied: each comes before those that refer to it.
var Kinds = []Kind{
	{GroupVersionKind: corev1.SchemeGroupVersion.WithKind(KindNamespace), NeedsConfirmation: true},
	{GroupVersionKind: clusterv1beta2.GroupVersion.WithKind("ManagedClusterSetBinding"), Namespaced: true, NeedsConfirmation: true},
	{GroupVersionKind: clusterv1beta1.GroupVersion.WithKind("Placement"), Namespaced: true, NeedsConfirmation: true},
	{GroupVersionKind: packagev1alpha1.GroupVersion.WithKind(KindRepository), Namespaced: true, NeedsConfirmation: true, New: func() client.Object { return &packagev1alpha1.Repository{} }},
	// Applications are locked to the definitions that they use, so deleting one changes no workload.
	{GroupVersionKind: corev1alpha1.GroupVersion.WithKind("ComponentDefinition"), New: func() client.Object { return &corev1alpha1.ComponentDefinition{} }},
	{GroupVersionKind: corev1alpha1.GroupVersion.WithKind("TraitDefinition"), New: func() client.Object { return &corev1alpha1.TraitDefinition{} }},
	{GroupVersionKind: corev1alpha1.GroupVersion.WithKind("WorkflowStepDefinition"), New: func() client.Object { return &corev1alpha1.WorkflowStepDefinition{} }},
	{GroupVersionKind: changev1alpha1.GroupVersion.WithKind("ChangeWindow"), New: func() client.Object { return &changev1alpha1.ChangeWindow{} }},
	{GroupVersionKind: changev1alpha1.GroupVersion.WithKind(KindSpace), Namespaced: true, NeedsConfirmation: true, New: func() client.Object { return &changev1alpha1.Space{} }},
}

// rank returns the position of a kind in Kinds, or -1.
func rank(kind schema.GroupKind) int {
	return slices.IndexFunc(Kinds, func(known Kind) bool { return known.GroupKind() == kind })
}

// ID names an object whose kind is set.
func ID(object client.Object) changev1alpha1.HubObject {
	return changev1alpha1.HubObject{Kind: object.GetObjectKind().GroupVersionKind().Kind, Namespace: object.GetNamespace(), Name: object.GetName()}
}
