// Package querytest lets gate tests control when each cluster answers a heartbeat query. It runs the real dispatcher
// against a fake API. Start at New and Dispatcher.Answer.
package querytest

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
)

// Dispatcher sends real queries, and delegates everything else to another dispatcher.
type Dispatcher struct {
	dispatch.Dispatcher
	// Asked counts the queries written.
	Asked atomic.Int64

	t         *testing.T
	hubClient client.Client
	now       func() time.Time
	querier   *ocm.Dispatcher
}

// New returns a Dispatcher for clusters that have not answered yet.
func New(t *testing.T, delegate dispatch.Dispatcher, now func() time.Time, clusters ...string) *Dispatcher {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(workv1.Install(scheme), clusterv1.Install(scheme), addonv1alpha1.Install(scheme)); err != nil {
		t.Fatal(err)
	}
	builder := fake.NewClientBuilder().WithScheme(scheme)
	for _, cluster := range clusters {
		builder.WithObjects(&addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{Namespace: cluster, Name: dispatch.AddonName, UID: "addon"}})
	}
	d := &Dispatcher{Dispatcher: delegate, t: t, now: now}
	d.hubClient = builder.WithInterceptorFuncs(interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, object client.Object, options ...client.CreateOption) error {
			d.Asked.Add(1)
			return c.Create(ctx, object, options...)
		},
		Patch: func(ctx context.Context, c client.WithWatch, object client.Object, patch client.Patch, options ...client.PatchOption) error {
			d.Asked.Add(1)
			return c.Patch(ctx, object, patch, options...)
		},
	}).Build()
	d.Restart()
	return d
}

// Restart simulates a hub restart, which forgets all answers.
func (d *Dispatcher) Restart() {
	d.querier = ocm.New(ocm.Options{HubClient: d.hubClient, HubReader: d.hubClient, Now: d.now})
}

// Answers implements dispatch.Dispatcher.
func (d *Dispatcher) Answers(ctx context.Context, cluster string) (bool, error) {
	return d.querier.Answers(ctx, cluster)
}

// AnswersFor implements dispatch.GateDispatcher.
func (d *Dispatcher) AnswersFor(ctx context.Context, cluster string, gate dispatch.Gate) (bool, error) {
	return d.querier.AnswersFor(ctx, cluster, gate)
}

// IsAnswer implements dispatch.Dispatcher.
func (d *Dispatcher) IsAnswer(work *workv1.ManifestWork) bool { return d.querier.IsAnswer(work) }

// Answer answers the open queries of the given clusters, and returns their works as watch events would carry them.
func (d *Dispatcher) Answer(clusters ...string) []*workv1.ManifestWork {
	d.t.Helper()
	list := &workv1.ManifestWorkList{}
	if err := d.hubClient.List(d.t.Context(), list); err != nil {
		d.t.Fatal(err)
	}
	var answers []*workv1.ManifestWork
	for i := range list.Items {
		work := &list.Items[i]
		if !slices.Contains(clusters, work.Namespace) || dispatch.IsHealthy(work) {
			continue
		}
		work.Status.Conditions = []metav1.Condition{{Type: workv1.WorkApplied, Status: metav1.ConditionTrue, ObservedGeneration: work.Generation}}
		work.Status.ResourceStatus.Manifests = []workv1.ManifestCondition{{
			Conditions: []metav1.Condition{{Type: workv1.ManifestAvailable, Status: metav1.ConditionTrue}},
			StatusFeedbacks: workv1.StatusFeedbackResult{Values: []workv1.FeedbackValue{{
				Name: dispatch.FeedbackName(dispatch.Revision(work)), Value: workv1.FieldValue{Type: workv1.Boolean, Boolean: ptr.To(true)},
			}}},
		}}
		if err := d.hubClient.Update(d.t.Context(), work); err != nil {
			d.t.Fatal(err)
		}
		d.IsAnswer(work)
		answers = append(answers, work)
	}
	return answers
}
