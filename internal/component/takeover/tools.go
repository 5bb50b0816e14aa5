package takeover

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
)

// Tool is a program that reconciles objects continuously.
type Tool string

// The tools that objects can be taken over from.
const (
	Flux   Tool = "Flux"
	ArgoCD Tool = "Argo CD"
	Fleet  Tool = "Fleet"
)

// Labels and annotations by which the tools track their objects.
const (
	kustomizeGroup = "kustomize.toolkit.fluxcd.io"
	helmGroup      = "helm.toolkit.fluxcd.io"
	argoTrackingID = "argocd.argoproj.io/tracking-id"
	argoInstance   = "argocd.argoproj.io/instance"
	// commonInstance is the default of Argo CD 2. Most charts set it too.
	commonInstance = "app.kubernetes.io/instance"
	fleetID        = "objectset.rio.cattle.io/id"
)

// manager describes the field manager of a tool.
type manager struct {
	tool Tool
	// usesHelm is set if the tool applies objects through Helm releases.
	usesHelm bool
	// group is the API group suffix of the tool's own kinds, whose finalizers and status it updates with the same
	// manager.
	group string
}

var managers = map[string]manager{
	"kustomize-controller":          {Flux, false, "toolkit.fluxcd.io"},
	"helm-controller":               {Flux, true, "toolkit.fluxcd.io"},
	"argocd-controller":             {ArgoCD, false, "argoproj.io"},
	"argocd-application-controller": {ArgoCD, false, "argoproj.io"},
	"fleetagent":                    {Fleet, true, "fleet.cattle.io"},
	"fleet-agent":                   {Fleet, true, "fleet.cattle.io"},
}

// commands lists the managers that write whole objects, as the tools do. The last one owns fields that predate field
// tracking.
var commands = []string{"kubectl-client-side-apply", "kubectl-create", "kubectl-replace", "kubectl-edit", "helm", "before-first-apply"}

// Selector selects entries of an object's managed fields.
type Selector func(*unstructured.Unstructured, metav1.ManagedFieldsEntry) bool

// ByTool selects the fields that a tool applied.
func ByTool(object *unstructured.Unstructured, entry metav1.ManagedFieldsEntry) bool {
	known, found := managers[entry.Manager]
	if !found || entry.Subresource != "" {
		return false
	}
	kind := object.GroupVersionKind()
	isOwnKind := strings.HasSuffix(kind.Group, known.group) && (known.tool != ArgoCD || kind.Kind == "Application")
	return !isOwnKind || entry.Operation == metav1.ManagedFieldsOperationApply
}

// ByToolWithoutHelm selects the fields that a tool applied without a Helm release.
func ByToolWithoutHelm(object *unstructured.Unstructured, entry metav1.ManagedFieldsEntry) bool {
	return ByTool(object, entry) && !managers[entry.Manager].usesHelm
}

// ByToolOrHelm selects the fields that a tool or the Helm CLI applied.
func ByToolOrHelm(object *unstructured.Unstructured, entry metav1.ManagedFieldsEntry) bool {
	return ByTool(object, entry) || entry.Manager == "helm" && entry.Subresource == ""
}

// ByToolOrCommand selects the fields that a tool, kubectl or the Helm CLI wrote.
func ByToolOrCommand(object *unstructured.Unstructured, entry metav1.ManagedFieldsEntry) bool {
	return ByTool(object, entry) || slices.Contains(commands, entry.Manager) && entry.Subresource == ""
}

// Has reports whether any entry of an object is selected.
func (s Selector) Has(object *unstructured.Unstructured) bool {
	return slices.ContainsFunc(object.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool { return s(object, entry) })
}

// IsMarked reports whether an object has a label or annotation that only a tool sets.
func IsMarked(object metav1.Object) bool {
	labels, annotations := object.GetLabels(), object.GetAnnotations()
	return labels[kustomizeGroup+"/name"]+labels[helmGroup+"/name"]+labels[argoInstance]+annotations[argoTrackingID]+annotations[fleetID] != ""
}

// MayBeMarked is IsMarked, and also true for a label that Argo CD shares with charts. Only the managed fields can tell who set that.
func MayBeMarked(object metav1.Object) bool {
	return IsMarked(object) || object.GetLabels()[commonInstance] != ""
}

var markPrefixes = []string{kustomizeGroup + "/", helmGroup + "/", "argocd.argoproj.io/", "objectset.rio.cattle.io/", "meta.helm.sh/"}

// IsMark reports whether a label or annotation is the bookkeeping of a tool, of kubectl or of Helm.
func IsMark(key string) bool {
	return key == corev1.LastAppliedConfigAnnotation || slices.ContainsFunc(markPrefixes, func(prefix string) bool { return strings.HasPrefix(key, prefix) })
}

// Marks returns the annotations of an object that are bookkeeping.
func Marks(object metav1.Object) labels.Set {
	marks := labels.Set{}
	for key, value := range object.GetAnnotations() {
		if IsMark(key) {
			marks[key] = value
		}
	}
	return marks
}

// CountsAnnotations reports whether the API server raises the generation of an object when its annotations change.
func CountsAnnotations(object *unstructured.Unstructured) bool {
	kind := object.GroupVersionKind()
	return kind.Group == "apps" && kind.Kind == "Deployment"
}
