package application

import (
	"context"
	"errors"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/record"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/hub/internal/variants"
)

// existing is a client for which every object exists.
type existing struct{ client.Client }

func (existing) Get(context.Context, client.ObjectKey, client.Object, ...client.GetOption) error {
	return nil
}

func TestErrorsOtherThanConflictsBecomeEvents(t *testing.T) {
	recorder := record.NewFakeRecorder(3)
	r := &Reconciler{hubClient: existing{}, recorder: recorder}
	for _, failure := range []error{nil, apierrors.NewConflict(variants.ComponentResource.GroupResource(), "a", nil), errors.New("etcd is full")} {
		fail := func(context.Context, reconcile.Request) (reconcile.Result, error) { return reconcile.Result{}, failure }
		if _, err := r.reportErrors(fail)(t.Context(), reconcile.Request{}); !errors.Is(err, failure) {
			t.Errorf("got %v, want %v", err, failure)
		}
	}
	if len(recorder.Events) != 1 || <-recorder.Events != "Warning Progressing Retrying after an error: etcd is full" {
		t.Error("want exactly one Event, with the error that is no conflict")
	}
}
