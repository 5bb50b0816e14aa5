package commands

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Invalid flags are rejected before the hub is contacted.
func TestChangeOrderFlagValidation(t *testing.T) {
	for args, want := range map[string]string{
		"retry fix --space prod --take a:b=ours --dry-run":             "leave out --dry-run",
		"create fix --space a --workflow a --wait":                     "--wait needs --to",
		"create fix --space a --workflow a --to prod --wait --dry-run": "[dry-run wait]",
		"simulate fix --clusters -1":                                   "--clusters -1",
		"status fix -w -o json":                                        "[output watch]",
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

// refuse waits for an order and marks it as refused, as the hub does if planning fails.
func refuse(ctx context.Context, hubClient client.Client, key client.ObjectKey) error {
	return setOrderStatus(ctx, hubClient, key, v1alpha1.ChangeOrderStatus{Phase: v1alpha1.PhaseRefused}, condition.ReasonPlanRefused, "there is no Space shop")
}

// setOrderStatus waits for an order and writes its status.
func setOrderStatus(ctx context.Context, hubClient client.Client, key client.ObjectKey, status v1alpha1.ChangeOrderStatus, reason, message string) error {
	order := &v1alpha1.ChangeOrder{}
	if missing := testkit.Await(waitTimeout, func() string {
		if err := hubClient.Get(ctx, key, order); err != nil {
			return err.Error()
		}
		return ""
	}); missing != "" {
		return errors.New(missing)
	}
	order.Status = status
	order.Status.ObservedGeneration = order.Generation
	gate.SetReady(&order.Status, order.Generation, reason, message)
	return hubClient.Status().Update(ctx, order)
}

func TestRefusedOrderFails(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	var err error
	if f.client, err = clusterClient(""); err != nil {
		t.Fatal(err)
	}
	old := &v1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: "old"}, Spec: v1alpha1.ChangeOrderSpec{
		Space: "shop", Workflow: v1alpha1.WorkflowReference{Space: "stages"}, Author: "alice",
	}}
	f.create(old)
	old.Status.Phase, old.Status.Stages = v1alpha1.PhaseComplete, []v1alpha1.StageStatus{{Name: "dev"}}
	f.writeStatus(old)
	for name, create := range map[string][]string{"fix": {"create", "fix", "--space", "shop", "--workflow", "stages"}, "old-back": {"rollback", "old"}} {
		refused := make(chan error, 1)
		go func() { refused <- refuse(t.Context(), f.client, client.ObjectKey{Namespace: f.namespace, Name: name}) }()
		out, code := f.wheel(changeOrderCommand(), create...)
		if err := <-refused; err != nil || code != 1 || !strings.Contains(out, "there is no Space shop") {
			t.Errorf("%s: %v, exit code %d, %s", create, err, code, out)
		}
	}
	back := &v1alpha1.ChangeOrder{}
	if err := f.client.Get(t.Context(), client.ObjectKey{Namespace: f.namespace, Name: "old-back"}, back); err != nil || back.Spec.PromoteTo != "" {
		t.Errorf("the rollback that failed is promoted to %q: %v", back.Spec.PromoteTo, err)
	}
	// No controller runs, so the status stays stale.
	if out, code := f.wheel(changeOrderCommand(), "status", "old-back", "--watch", "--timeout", "50ms"); code != 1 {
		t.Errorf("following it until a timeout: exit code %d, %s", code, out)
	}
	if out, code := f.wheel(changeOrderCommand(), "status", "fix", "--watch"); code != 1 || !strings.Contains(out, "there is no Space shop") {
		t.Errorf("following it: exit code %d, %s", code, out)
	}
}

func TestChangeOrderCreateWait(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	var err error
	if f.client, err = clusterClient(""); err != nil {
		t.Fatal(err)
	}
	for name, row := range map[string]struct {
		to, next, reason string
		phase            v1alpha1.ChangeOrderPhase
		healthy, failed  int32
		code             int
		want             string
	}{
		"complete":    {"prod", "", condition.ReasonReady, v1alpha1.PhaseComplete, 1, 0, 0, "Complete"},
		"rolled-back": {"prod", "prod", condition.ReasonRolledBack, v1alpha1.PhaseAborted, 0, 1, 1, "changeorder report rolled-back"},
		"arrived":     {"dev", "prod", condition.ReasonWaiting, v1alpha1.PhaseWaiting, 1, 0, 0, "Stage dev has the change, and is healthy"},
		"unhealthy":   {"dev", "prod", condition.ReasonWaiting, v1alpha1.PhaseWaiting, 0, 1, 1, "is blocked"},
	} {
		status := v1alpha1.ChangeOrderStatus{
			Phase: row.phase, Next: row.next, Workflow: &v1alpha1.PinnedWorkflow{WorkflowSpec: v1alpha1.WorkflowSpec{Stages: []v1alpha1.WorkflowStage{{Name: "dev"}, {Name: "prod"}}}},
			Stages: []v1alpha1.StageStatus{{Name: "dev", Members: 1, Taken: 1, Healthy: row.healthy, Failed: row.failed}, {Name: "prod", Members: 1}},
		}
		updated := make(chan error, 1)
		go func() {
			updated <- setOrderStatus(t.Context(), f.client, client.ObjectKey{Namespace: f.namespace, Name: name}, status, row.reason, "as the hub says")
		}()
		out, code := f.wheel(changeOrderCommand(), "create", name, "--space", "shop", "--workflow", "shop", "--to", row.to, "--wait")
		if err := <-updated; err != nil || code != row.code || !strings.Contains(out, row.want) {
			t.Errorf("%s: %v, exit code %d, %s", name, err, code, out)
		}
	}
}
