package change_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestNewChartVersionIsPromoted(t *testing.T) {
	var index atomic.Value
	index.Store("entries: {db: [{name: db, version: 1.0.0}]}")
	charts := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, index.Load()) }))
	defer charts.Close()
	f := newGitFixture(t)
	f.commit("Add values", content.Files{"deploy/values.yaml": "replicas: 2"})
	base := f.base()
	base.Spec.Git.Helm = &changev1alpha1.GitHelm{Chart: "db", Repository: charts.URL, Version: "1.x"}
	testkit.Must(f, f.bob.Client.Create(t.Context(), base))
	f.awaitSpace("shop", condition.SourceReady, "is published as revision 1")
	for _, stage := range []string{"dev", "prod"} {
		variant := f.variant("shop-" + stage)
		variant.Labels = map[string]string{"Stage": stage}
		testkit.Must(f, f.bob.Client.Create(t.Context(), variant))
		f.awaitRelease(variant.Name, 1)
	}
	testkit.Must(f, f.patchBase(f.bob, `{"automaticOrders": {"promoteTo": "prod", "author": "bob"}, "workflow": {"stages": [
		{"name": "dev", "whereSpace": "Labels.Stage = 'dev'"}, {"name": "prod", "whereSpace": "Labels.Stage = 'prod'", "approvals": 1}]}}`))

	index.Store("Too many requests")
	f.fetch("revision 1 stays")
	index.Store("entries: {db: [{name: db, version: 1.0.0}, {name: db, version: 1.1.0}, {name: db, version: 2.0.0}]}")
	if got := f.fetch("is published as revision 2").Status.Git.Dependencies; len(got) != 1 || got[0].Requested != "1.x" || got[0].Resolved != "1.1.0" {
		t.Errorf("the Space records %+v", got)
	}
	f.awaitAutomatic("shop-2", changev1alpha1.PhaseWaiting, "approval")
	for _, want := range [][2]string{{"shop-dev", "1.1.0"}, {"shop-prod", "1.0.0"}} {
		testkit.Eventually(f, waitTimeout, func() string {
			app := &corev1alpha1.Application{}
			if err := f.admin.Client.Get(t.Context(), client.ObjectKey{Namespace: f.namespace, Name: want[0]}, app); err != nil {
				return err.Error()
			}
			if properties := string(app.Spec.Components[0].Properties.Raw); !strings.Contains(properties, `"version":"`+want[1]+`"`) {
				return fmt.Sprintf("%s has %s, want version %s", want[0], properties, want[1])
			}
			return ""
		})
	}
}
