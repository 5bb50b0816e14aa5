package order

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/url"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/hub/change/simulation"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/packages/content"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// A connection error during planning must not refuse the order.
func TestAcceptRetriesTransientErrors(t *testing.T) {
	world := simulation.New(rand.New(rand.NewPCG(1, 2)))
	world.Add("shop", "", 0, nil)
	world.Add("workflow", "", 0, nil)
	archive, err := content.Pack(content.Files{"workflow.yaml": "apiVersion: confighub.com/v1\nkind: ChangeWorkflow\nmetadata: {name: main-line}\nspec: {stages: [{name: base, whereSpace: \"Slug = 'shop'\"}]}\n"})
	if err != nil {
		t.Fatal(err)
	}
	stored := &packagev1alpha1.PackageRevisionResources{Spec: packagev1alpha1.PackageRevisionResourcesSpec{Archive: archive}}
	stored.Namespace, stored.Name = "simulation", world.Latest(world.Spaces["workflow"]).Status.Resources
	order := &changev1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: "simulation", Name: "change"}}
	order.Spec = changev1alpha1.ChangeOrderSpec{Space: "shop", Workflow: changev1alpha1.WorkflowReference{Space: "workflow"}, Author: "alice"}
	scheme := runtime.NewScheme()
	if err := errors.Join(changev1alpha1.AddToScheme(scheme), packagev1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	hub := fake.NewClientBuilder().WithScheme(scheme).WithObjects(stored, order).WithStatusSubresource(order).Build()
	isBroken := true
	reader := interceptor.NewClient(hub, interceptor.Funcs{
		Get: func(ctx context.Context, hub client.WithWatch, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
			if isBroken {
				isBroken = false
				return &url.Error{Op: "Get", URL: "https://hub", Err: errors.New("connection reset by peer")}
			}
			return hub.Get(ctx, key, object, options...)
		},
	})
	r := &Reconciler{hubClient: hub, hubReader: reader, now: time.Now, writer: owner.NewWriter[*changev1alpha1.ChangeOrder](hub, "ChangeOrder", changev1alpha1.OrderFinalizer, time.Now)}
	for _, want := range []changev1alpha1.ChangeOrderPhase{"", changev1alpha1.PhaseWaiting} {
		_, err := r.accept(t.Context(), world.Facts(order))
		if (err == nil) != (want != "") {
			t.Errorf("accept: %v", err)
		}
		if err := hub.Get(t.Context(), client.ObjectKeyFromObject(order), order); err != nil || order.Status.Phase != want {
			t.Errorf("phase = %q, want %q: %+v, %v", order.Status.Phase, want, order.Status.Conditions, err)
		}
	}
}
