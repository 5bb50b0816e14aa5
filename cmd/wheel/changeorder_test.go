package main

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// What cannot be done is refused before the hub is asked.
func TestChangeOrderCommandsRefuse(t *testing.T) {
	for args, want := range map[string]string{
		"retry fix --space prod --take a:b=ours --dry-run": "leave out --dry-run",
		"simulate fix --clusters -1":                       "--clusters -1",
		"status fix -w -o json":                            "[output watch]",
	} {
		command := rootCommand()
		command.SetArgs(append([]string{"changeorder"}, strings.Fields(args)...))
		command.SetOut(io.Discard)
		command.SetErr(io.Discard)
		if err := command.ExecuteContext(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", args, err, want)
		}
	}
}

// refuse does what the hub does with an order that it cannot plan, as soon as there is one.
func refuse(ctx context.Context, hubClient client.Client, key client.ObjectKey) error {
	order := &v1alpha1.ChangeOrder{}
	if missing := testplane.Await(patience, func() string {
		if err := hubClient.Get(ctx, key, order); err != nil {
			return err.Error()
		}
		return ""
	}); missing != "" {
		return errors.New(missing)
	}
	order.Status.Phase, order.Status.ObservedGeneration = v1alpha1.PhaseRefused, order.Generation
	order.Status.Conditions = []metav1.Condition{{
		Type: condition.Ready, Status: metav1.ConditionFalse, Reason: condition.ReasonPlanRefused, Message: "there is no Space shop",
		ObservedGeneration: order.Generation, LastTransitionTime: metav1.Now(),
	}}
	return hubClient.Status().Update(ctx, order)
}

func TestAnOrderThatTheHubRefusesFails(t *testing.T) {
	w := newWorld(t)
	var err error
	if w.client, err = clusterClient(""); err != nil {
		t.Fatal(err)
	}
	old := &v1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: "old"}, Spec: v1alpha1.ChangeOrderSpec{
		Space: "shop", Workflow: v1alpha1.WorkflowReference{Space: "stages"}, Author: "alice",
	}}
	w.create(old)
	old.Status.Phase, old.Status.Stages = v1alpha1.PhaseComplete, []v1alpha1.StageStatus{{Name: "dev"}}
	w.writeStatus(old)
	for name, create := range map[string][]string{"fix": {"create", "fix", "--space", "shop", "--workflow", "stages"}, "old-back": {"rollback", "old"}} {
		refused := make(chan error, 1)
		go func() { refused <- refuse(t.Context(), w.client, client.ObjectKey{Namespace: w.namespace, Name: name}) }()
		out, code := w.wheel(changeOrderCommand(), create...)
		if err := <-refused; err != nil || code != 1 || !strings.Contains(out, "there is no Space shop") {
			t.Errorf("%s: %v, exit code %d, %s", create, err, code, out)
		}
	}
	back := &v1alpha1.ChangeOrder{}
	if err := w.client.Get(t.Context(), client.ObjectKey{Namespace: w.namespace, Name: "old-back"}, back); err != nil || back.Spec.PromoteTo != "" {
		t.Errorf("the rollback that failed is promoted to %q: %v", back.Spec.PromoteTo, err)
	}
	// No hub looks at it again.
	if out, code := w.wheel(changeOrderCommand(), "status", "old-back", "--watch", "--timeout", "50ms"); code != 1 {
		t.Errorf("following it until a timeout: exit code %d, %s", code, out)
	}
	if out, code := w.wheel(changeOrderCommand(), "status", "fix", "--watch"); code != 1 || !strings.Contains(out, "there is no Space shop") {
		t.Errorf("following it: exit code %d, %s", code, out)
	}
}
