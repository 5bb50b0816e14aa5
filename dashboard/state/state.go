package state

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// State caches the objects of a hub. Callers must not modify them.
type State struct {
	Clusters     *Collection[*clusterv1.ManagedCluster]
	Works        *Collection[*workv1.ManifestWork]
	Applications *Collection[*corev1alpha1.Application]
	Valds        *Collection[*valdv1.ValdOperatorRelease]
	Revisions    *Collection[*packagev1alpha1.PackageRevision]
	Spaces       *Collection[*changev1alpha1.Space]
	Orders       *Collection[*changev1alpha1.ChangeOrder]
	// Namespace limits the watches to one namespace. It is empty for all namespaces.
	Namespace string

	mutex   sync.Mutex
	changed chan struct{}
	// lostSince is when the hub became unreachable, or zero.
	lostSince time.Time
}

// New starts the watches and waits for their caches to sync. A user who may not list across namespaces must pass a
// namespace.
func New(ctx context.Context, hubClient client.WithWatch, namespace string) (*State, error) {
	s := &State{Namespace: namespace, changed: make(chan struct{})}
	hasKindLabel, err := labels.NewRequirement(dispatch.KindLabel, selection.Exists, nil)
	if err != nil {
		return nil, err
	}
	clusterWide, namespaced := scope{client: hubClient, state: s}, scope{client: hubClient, state: s, options: []client.ListOption{client.InNamespace(namespace)}}
	works := clusterWide
	works.options = []client.ListOption{client.MatchingLabelsSelector{Selector: labels.NewSelector().Add(*hasKindLabel)}}
	s.Clusters = collect(ctx, clusterWide, &clusterv1.ManagedCluster{}, &clusterv1.ManagedClusterList{}, nil)
	s.Works = collect(ctx, works, &workv1.ManifestWork{}, &workv1.ManifestWorkList{}, trimWork)
	s.Applications = collect(ctx, namespaced, &corev1alpha1.Application{}, &corev1alpha1.ApplicationList{}, nil)
	s.Valds = collect(ctx, namespaced, &valdv1.ValdOperatorRelease{}, &valdv1.ValdOperatorReleaseList{}, nil)
	s.Revisions = collect(ctx, namespaced, &packagev1alpha1.PackageRevision{}, &packagev1alpha1.PackageRevisionList{}, nil)
	s.Spaces = collect(ctx, namespaced, &changev1alpha1.Space{}, &changev1alpha1.SpaceList{}, nil)
	s.Orders = collect(ctx, namespaced, &changev1alpha1.ChangeOrder{}, &changev1alpha1.ChangeOrderList{}, nil)
	for _, collection := range []interface{ wait(context.Context) error }{s.Clusters, s.Works, s.Applications, s.Valds, s.Revisions, s.Spaces, s.Orders} {
		if err := collection.wait(ctx); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// ErrNoNamespace is returned if the user must specify a namespace.
var ErrNoNamespace = errors.New("you may not see all namespaces: add yours to the address, as ?namespace=NAME")

// Namespace returns the namespace to watch: "" if the user may list across namespaces, and otherwise own.
func Namespace(ctx context.Context, hubClient client.Client, own string) (string, error) {
	review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &authorizationv1.ResourceAttributes{
		Verb: "list", Group: corev1alpha1.GroupVersion.Group, Resource: "applications",
	}}}
	if err := hubClient.Create(ctx, review); err != nil {
		return "", fmt.Errorf("asking the hub what you may see: %w", err)
	}
	switch {
	case review.Status.Allowed:
		return "", nil
	case own == "":
		return "", ErrNoNamespace
	}
	return own, nil
}

// Changed returns a channel that is closed on the next change.
func (s *State) Changed() <-chan struct{} {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.changed
}

// Lost returns when the hub became unreachable, or zero if it is reachable.
func (s *State) Lost() time.Time {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.lostSince
}

// Notify refreshes the pages after an event that does not come from the hub.
func (s *State) Notify() { s.notify() }

func (s *State) notify() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	close(s.changed)
	s.changed = make(chan struct{})
}

// updateConnectivity records whether the hub is reachable, and notifies pages when that changes.
func (s *State) updateConnectivity(err error) {
	isLost := err != nil && !apierrors.IsForbidden(err) && !apierrors.IsNotFound(err) && !apierrors.IsResourceExpired(err) && !errors.Is(err, context.Canceled)
	s.mutex.Lock()
	changed := isLost == s.lostSince.IsZero()
	if changed {
		s.lostSince = time.Time{}
		if isLost {
			s.lostSince = time.Now()
		}
	}
	s.mutex.Unlock()
	if changed {
		s.notify()
	}
}

// trimWork reduces a work to its identity and a single Healthy condition, because a fleet has thousands of works.
func trimWork(work *workv1.ManifestWork) {
	healthy := metav1.Condition{Type: Healthy, Status: metav1.ConditionFalse, LastTransitionTime: metav1.NewTime(dispatch.WrittenAt(work))}
	if dispatch.IsHealthy(work) {
		healthy.Status = metav1.ConditionTrue
	}
	for _, manifest := range work.Status.ResourceStatus.Manifests {
		for _, cond := range manifest.Conditions {
			if cond.Type == "StatusFeedbackSynced" && cond.LastTransitionTime.After(healthy.LastTransitionTime.Time) {
				healthy.LastTransitionTime = cond.LastTransitionTime
			}
		}
	}
	work.ObjectMeta = metav1.ObjectMeta{
		Namespace: work.Namespace, Name: work.Name, UID: work.UID, ResourceVersion: work.ResourceVersion, DeletionTimestamp: work.DeletionTimestamp,
		Labels:      map[string]string{dispatch.OwnerUIDLabel: work.Labels[dispatch.OwnerUIDLabel]},
		Annotations: map[string]string{dispatch.ObjectAnnotation: work.Annotations[dispatch.ObjectAnnotation], dispatch.RevisionAnnotation: dispatch.Revision(work)},
	}
	work.Spec, work.Status = workv1.ManifestWorkSpec{}, workv1.ManifestWorkStatus{Conditions: []metav1.Condition{healthy}}
}

// Healthy is the only condition type of the works in a State.
const Healthy = "Healthy"
