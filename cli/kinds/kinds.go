package kinds

import (
	"cmp"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Kind is a kind that can be listed.
type Kind struct {
	schema.GroupVersionKind
	// Aliases are other names of the kind on the command line.
	Aliases []string

	// installHint is the advice for a cluster that does not serve the kind.
	installHint string
	// columns are specific to the kind. The wide ones are shown only on request.
	columns, wide []string
	state         func(*unstructured.Unstructured) (state, error)
}

// state holds the table cells of an object.
type state struct {
	cells, wide []string
	// observed is set if the status reflects the current generation.
	observed bool
	ready    metav1.Condition
}

// The supported kinds.
var (
	Application = Kind{
		GroupVersionKind: corev1alpha1.GroupVersion.WithKind("Application"), Aliases: []string{"applications", "app", "wapp"},
		installHint: "use the context of the hub", columns: []string{"HEALTHY"}, wide: []string{"CLUSTERS", "UPDATED"}, state: stateOf(applicationState),
	}
	ValdOperatorRelease = Kind{
		GroupVersionKind: valdv1.GroupVersion.WithKind("ValdOperatorRelease"), Aliases: []string{"valdoperatorreleases", "vor"},
		installHint: "use the context of the hub", columns: []string{"CLUSTERS"}, wide: []string{"PHASE"}, state: stateOf(valdState),
	}
	Component = Kind{
		GroupVersionKind: corev1alpha1.GroupVersion.WithKind("Component"), Aliases: []string{"components", "comp"},
		installHint: "install the agent there, or use the context of a cluster that has it", columns: []string{"TYPE"}, wide: []string{"REVISION"},
		state: stateOf(componentState),
	}
	PackageRevision = Kind{
		GroupVersionKind: packagev1alpha1.GroupVersion.WithKind("PackageRevision"), Aliases: []string{"packagerevisions", "pkgrev"},
		installHint: "use the context of the hub", columns: []string{"REVISION", "LIFECYCLE"}, wide: []string{"REPOSITORY", "PACKAGE"},
		state: stateOf(packageState),
	}
	Space = Kind{
		GroupVersionKind: changev1alpha1.GroupVersion.WithKind("Space"), Aliases: []string{"spaces"},
		installHint: "use the context of the hub", columns: []string{"UPSTREAM", "REVISION", "CLUSTERS"}, wide: []string{"SYNCED", "SUCCEEDED"}, state: stateOf(spaceState),
	}
	ChangeOrder = Kind{
		GroupVersionKind: changev1alpha1.GroupVersion.WithKind("ChangeOrder"), Aliases: []string{"changeorders", "chorder"},
		installHint: "use the context of the hub", columns: []string{"SPACE", "REVISION", "PHASE", "NEXT"}, state: stateOf(orderState),
	}
	All = []Kind{Application, ValdOperatorRelease, Component, PackageRevision, Space, ChangeOrder}
)

// Word returns the kind's name on the command line.
func (k Kind) Word() string { return strings.ToLower(k.Kind) }

// expandSpec fills in the signed parts of a Component's spec.
func (k Kind) expandSpec(object *unstructured.Unstructured) error {
	if k.Kind != Component.Kind {
		return nil
	}
	return live.ShowWhole(object)
}

// stateOf adapts a function on a typed object to unstructured input.
func stateOf[T any](read func(*T) state) func(*unstructured.Unstructured) (state, error) {
	return func(object *unstructured.Unstructured) (state, error) {
		typed, err := decode[T](object)
		if err != nil {
			return state{}, err
		}
		return read(typed), nil
	}
}

func decode[T any](object *unstructured.Unstructured) (*T, error) {
	typed := new(T)
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, typed); err != nil {
		return nil, fmt.Errorf("reading %s %s/%s: %w", object.GetKind(), object.GetNamespace(), object.GetName(), err)
	}
	return typed, nil
}

func applicationState(app *corev1alpha1.Application) state {
	counts, updated := app.Status.Counts, "-"
	if rollout := app.Status.Rollout; rollout != nil {
		updated = fmt.Sprint(rollout.Updated)
	}
	return state{
		cells: []string{fmt.Sprintf("%d/%d", counts.Healthy, counts.Desired)}, wide: []string{fmt.Sprint(counts.Clusters), updated},
		observed: app.Status.ObservedGeneration >= app.Generation, ready: conditionOf(app.Status.Conditions, condition.Ready),
	}
}

func valdState(vor *valdv1.ValdOperatorRelease) state {
	clusters := vor.Status.Clusters
	return state{
		cells: []string{fmt.Sprintf("%d/%d", clusters.Ready, clusters.Desired)}, wide: []string{vor.Status.Phase},
		observed: vor.Status.ObservedGeneration >= vor.Generation, ready: conditionOf(vor.Status.Conditions, vor.Status.Phase),
	}
}

func componentState(component *corev1alpha1.Component) state {
	return state{
		cells: []string{component.Spec.Type}, wide: []string{component.Spec.Revision},
		observed: component.Status.ObservedGeneration >= component.Generation, ready: conditionOf(component.Status.Conditions, condition.Ready),
	}
}

func packageState(revision *packagev1alpha1.PackageRevision) state {
	number := cmp.Or(packagerevision.Version(revision), "-")
	if revision.Status.PublishTimestamp != nil {
		number = fmt.Sprint(revision.Status.Revision)
	}
	return state{
		cells: []string{number, string(revision.Status.Lifecycle)}, wide: []string{revision.Spec.Repository, revision.Spec.PackageName},
		observed: revision.Status.ObservedGeneration >= revision.Generation, ready: conditionOf(revision.Status.Conditions, condition.Ready),
	}
}

func spaceState(space *changev1alpha1.Space) state {
	number, clusters := "-", "-"
	if release := space.Status.Release; release != nil {
		number, clusters = fmt.Sprint(release.Revision), fmt.Sprintf("%d/%d", space.Status.Clusters.Healthy, space.Status.Clusters.Desired)
	}
	if space.TargetsHub() {
		clusters = "hub"
	}
	return state{
		cells:    []string{space.Spec.Upstream, number, clusters},
		wide:     []string{string(conditionOf(space.Status.Conditions, condition.Synced).Status), string(conditionOf(space.Status.Conditions, condition.Succeeded).Status)},
		observed: space.Status.ObservedGeneration >= space.Generation, ready: spaceReadiness(space),
	}
}

// spaceReadiness returns Ready, combined with problems of the source or the stages. Ready omits these while the release
// is healthy.
func spaceReadiness(space *changev1alpha1.Space) metav1.Condition {
	ready := conditionOf(space.Status.Conditions, condition.Ready)
	for _, typ := range []string{condition.SourceReady, condition.VariantsReady} {
		switch problem := conditionOf(space.Status.Conditions, typ); {
		case problem.Status != metav1.ConditionFalse || problem.Reason == condition.ReasonProgressing:
		case ready.Status != metav1.ConditionFalse || ready.Reason == condition.ReasonNotPublished:
			ready = problem
		default:
			ready.Message += "; " + problem.Message
		}
	}
	return ready
}

func orderState(order *changev1alpha1.ChangeOrder) state {
	return state{
		cells:    []string{order.Spec.Space, fmt.Sprint(order.Status.RevisionNumber), string(order.Status.Phase), order.Status.Next},
		observed: order.Status.ObservedGeneration >= order.Generation || order.Status.Phase.HasEnded(), ready: conditionOf(order.Status.Conditions, condition.Ready),
	}
}

func conditionOf(conditions []metav1.Condition, typ string) metav1.Condition {
	if found := meta.FindStatusCondition(conditions, typ); found != nil {
		return *found
	}
	return metav1.Condition{}
}
