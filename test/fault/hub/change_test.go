package hub

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/test/gate"
)

const changeWorkflow = `apiVersion: confighub.com/v1
kind: ChangeWorkflow
metadata: {name: main-line}
spec:
  stages:
  - {name: dev, whereSpace: "Labels.Stage = 'dev'"}
  - {name: prod, whereSpace: "Labels.Stage = 'prod'", prerequisites: [released, healthy]}
  final: {prerequisites: [released, healthy]}
`

// component is a base Space with variants for dev and prod.
type component struct {
	*testing.T
	hub  changes.Hub
	user string
}

func (c *component) publish(name, workspace string, first packagev1alpha1.Task) {
	c.Helper()
	draft, err := c.hub.Hub.Create(c.Context(), packagev1alpha1.PackageRevisionSpec{Repository: "changes", PackageName: name, WorkspaceName: workspace, Tasks: []packagev1alpha1.Task{first}})
	testkit.Must(c.T, err)
	files := content.Files{
		"Kptfile":       "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: " + name + "}\n",
		"settings.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {revision: " + workspace + "}\n",
	}
	if name == "workflow" {
		files["workflow.yaml"] = changeWorkflow
	}
	draft, err = c.hub.Push(c.Context(), draft, files)
	testkit.Must(c.T, err)
	_, err = c.hub.Publish(c.Context(), draft)
	testkit.Must(c.T, err)
}

func newComponent(t *testing.T) *component {
	t.Helper()
	hub := packages.Hub{Client: shared.client, Namespace: namespace}
	user, err := hub.User(t.Context())
	testkit.Must(t, err)
	c := &component{T: t, hub: changes.Hub{Hub: hub}, user: user}
	testkit.Must(t, shared.client.Create(t.Context(), &packagev1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "changes"}}))
	for i, name := range []string{"workflow", "base", "dev", "prod"} {
		space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, Labels: map[string]string{"Stage": name}}}
		space.Spec.Package = changev1alpha1.SpacePackage{Repository: "changes", Name: name}
		if i < 2 {
			testkit.Must(t, shared.client.Create(t.Context(), space))
			c.publish(name, "r0", packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeInit, Init: &packagev1alpha1.PackageInitTaskSpec{}})
			continue
		}
		space.Spec.Upstream, space.Spec.Target = "base", &corev1alpha1.ApplicationPlacement{Clusters: reachableClusters()[10*i : 10*i+10]}
		_, err := c.hub.CreateVariant(t.Context(), space, true)
		testkit.Must(t, err)
	}
	return c
}

// The next leader resumes a ChangeOrder after any write of a killed leader, without repeating a step.
func TestLeaderKilledDuringChangeOrder(t *testing.T) {
	leader := startManager(t, "first")
	c := newComponent(t)
	for i, last := range []struct{ method, resource string }{
		{http.MethodPost, "packagerevisions"}, {http.MethodPatch, "packagerevisions"}, {http.MethodPost, "changerecords"},
		{http.MethodPost, "packagerevisionresources"}, {http.MethodPatch, "applications"}, {http.MethodPatch, "changeorders"},
	} {
		n := i + 1
		c.publish("base", fmt.Sprintf("r%d", n), packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeEdit, Edit: &packagev1alpha1.PackageEditTaskSpec{
			Source: packagev1alpha1.PackageRevisionRef{Name: fmt.Sprintf("changes.base.r%d", n-1)},
		}})
		var isKilled atomic.Bool
		leader.gate.Set(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
			if r.Method == last.method && strings.Contains(r.URL.Path+"/", "/"+last.resource+"/") && isKilled.CompareAndSwap(false, true) {
				gate.ForwardUnseen(r, forward)
				if err := leader.Kill(); err != nil {
					t.Error(err)
				}
				gate.Drop()
			}
			forward.ServeHTTP(w, r)
		})
		order := &changev1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: fmt.Sprintf("change-%d", n)}, Spec: changev1alpha1.ChangeOrderSpec{
			Space: "base", Workflow: changev1alpha1.WorkflowReference{Space: "workflow"}, Author: c.user, PromoteTo: "prod", PromotedBy: c.user,
		}}
		testkit.Must(t, shared.client.Create(t.Context(), order))
		select {
		case <-leader.Done():
		case <-time.After(waitTimeout):
			t.Fatalf("the leader never sent %s %s", last.method, last.resource)
		}
		leader = startManager(t, fmt.Sprintf("after-%d", n))
		c.checkOnce(order, last.method+" "+last.resource)
	}
}

// checkOnce waits for an order to complete, and checks for duplicate revisions and records.
func (c *component) checkOnce(order *changev1alpha1.ChangeOrder, killedAt string) {
	c.Helper()
	testkit.Until(c.T, waitTimeout, order.Name+" is complete, after a kill at "+killedAt, func() string {
		testkit.Must(c.T, shared.client.Get(c.Context(), client.ObjectKeyFromObject(order), order))
		if !changes.IsComplete(order) {
			return changes.Message(order)
		}
		return ""
	})
	revisions, records := &packagev1alpha1.PackageRevisionList{}, &changev1alpha1.ChangeRecordList{}
	testkit.Must(c.T, shared.client.List(c.Context(), revisions, client.InNamespace(namespace), client.MatchingLabels{changev1alpha1.OrderLabel: order.Name}))
	if len(revisions.Items) != 2 {
		c.Errorf("%s: %s created %d revisions, want one for each Space", killedAt, order.Name, len(revisions.Items))
	}
	testkit.Must(c.T, shared.client.List(c.Context(), records, client.InNamespace(namespace)))
	counts := map[string]int{}
	for _, record := range records.Items {
		if record.Spec.Order == order.Name {
			counts[string(record.Spec.Type)+" "+record.Spec.Stage]++
		}
	}
	for _, entry := range []string{"Planned ", "Promoted dev", "Promoted prod", "Ended "} {
		if counts[entry] != 1 {
			c.Errorf("%s: the log of %s has %q %d times: %v", killedAt, order.Name, entry, counts[entry], counts)
		}
	}
}
