package change_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

var (
	// prometheus is the hub's one server. It answers each query with its entry in metrics, or with no data.
	prometheus *httptest.Server
	metrics    sync.Map
)

func answerQuery(out http.ResponseWriter, request *http.Request) {
	series := ""
	if value, found := metrics.Load(request.FormValue("query")); found {
		series = fmt.Sprintf(`{"metric": {}, "value": [1, %q]}`, value)
	}
	fmt.Fprintf(out, `{"status": "success", "data": {"resultType": "vector", "result": [%s]}}`, series)
}

func (t *team) patchBase(as changes.Hub, spec string) error {
	return as.Client.Patch(t.Context(), &changev1alpha1.Space{ObjectMeta: t.named("shop")}, client.RawPatch(types.MergePatchType, []byte(`{"spec": `+spec+`}`)))
}

func (t *team) awaitAutomatic(name string, phase changev1alpha1.ChangeOrderPhase, message string) *changev1alpha1.ChangeOrder {
	t.Helper()
	testkit.Eventually(t, waitTimeout, func() string {
		if _, err := t.admin.Order(t.Context(), name); err != nil {
			return err.Error()
		}
		return ""
	})
	return t.awaitOrder(name, phase, message)
}

// Missing data holds a revision, a bad value rolls it back, and the next revision reaches prod, all without user
// action.
func TestAutomaticPromotionAndRollback(t *testing.T) {
	team := newTeam(t)
	team.space("shop", "", "Base", settings("shop", "hello"))
	team.space("shop-dev", "shop", "Development", nil)
	team.space("shop-prod", "shop", "Production", nil)
	testkit.Must(team, team.patchBase(team.bob, `{"automaticOrders": {"promoteTo": "prod", "author": "bob"}, "workflow": {"stages": [
		{"name": "dev", "whereSpace": "Labels.Stage = 'Development'", "onFailure": "Rollback"},
		{"name": "prod", "whereSpace": "Labels.Stage = 'Production'", "soak": "1s",
			"checks": [{"name": "errors", "query": "errors{namespace=\"{{ namespace }}\"}", "max": 0.05}]}],
		"final": {"prerequisites": ["healthy"]}}}`))
	query := `errors{namespace="` + team.namespace + `"}`

	team.edit("shop", "first", "bad", "broken")
	team.awaitAutomatic("shop-2", changev1alpha1.PhaseWaiting, "check errors of Space shop-dev in stage dev is inconclusive, which holds the gate: the query returns no data")
	metrics.Store(query, "0.3")
	failed := team.awaitOrder("shop-2", changev1alpha1.PhaseAborted, "rolls back stage dev, since Space shop-dev failed: check errors failed: 0.3 is above the maximum 0.05")
	team.awaitOrder(strings.Fields(changes.Message(failed))[1], changev1alpha1.PhaseComplete, "back in all stages")
	if dev, prod := team.greeting("shop-dev"), team.greeting("shop-prod"); dev != "hello" || prod != "hello" {
		t.Errorf("after the rollback, dev has %s and prod %s", dev, prod)
	}

	team.edit("shop", "bad", "same", "broken")
	testkit.Eventually(team, waitTimeout, func() string {
		base, err := team.admin.Space(t.Context(), "shop")
		testkit.Must(team, err)
		if message := base.Status.AutomaticOrders.Message; !strings.Contains(message, "revision 3 were aborted or rolled back") {
			return "the base says: " + message
		}
		return ""
	})

	metrics.Store(query, "0.01")
	team.edit("shop", "same", "fix", "fixed")
	if order := team.awaitAutomatic("shop-4", changev1alpha1.PhaseComplete, "prod is healthy with it"); order.Spec.Author != "bob" || team.greeting("shop-prod") != "fixed" {
		t.Errorf("the order is by %s, and prod has %s", order.Spec.Author, team.greeting("shop-prod"))
	}
	for order, want := range map[string]string{"shop-2": "Failed dev Failed [0.3]", "shop-4": "Promoted prod Passed [0.01]"} {
		report, err := team.admin.Report(t.Context(), order)
		testkit.Must(team, err)
		if !slices.ContainsFunc(report.Records, func(record changev1alpha1.ChangeRecordSpec) bool {
			return slices.ContainsFunc(record.Measurements, func(m changev1alpha1.Measurement) bool {
				return fmt.Sprint(record.Type, " ", record.Stage, " ", m.Result, " ", m.Values[len(m.Values)-1:]) == want
			})
		}) {
			t.Errorf("the log of %s lacks %q: %+v", order, want, report.Records)
		}
	}
}

func TestAutomaticOrdersRequirePromotePermission(t *testing.T) {
	team := newTeam(t)
	base := &changev1alpha1.Space{ObjectMeta: team.named("shop"), Spec: changev1alpha1.SpaceSpec{Package: changev1alpha1.SpacePackage{Repository: "shop", Name: "shop"}}}
	testkit.Must(team, team.alice.Client.Create(t.Context(), base))
	const stages = `{"workflow": {"stages": [{"name": "dev", "whereSpace": "Slug = 'dev'"%s}]}}`
	for _, step := range []struct {
		as         changes.Hub
		spec, want string
	}{
		{team.alice, `{"automaticOrders": {"promoteTo": "dev", "author": "alice"}}`, "packagerevisions/approval"},
		{team.alice, fmt.Sprintf(stages, ""), "packagerevisions/approval"},
		{team.bob, `{"automaticOrders": {"promoteTo": "dev", "author": "alice"}}`, "must be the user who sets it: bob"},
		{team.bob, `{"automaticOrders": {"promoteTo": "dev", "author": "bob"}, "upstream": "other"}`, "only a base Space"},
		// The hub could not decode these, which would stop it from reading any Space.
		{team.bob, fmt.Sprintf(stages, `, "soak": "1 day"`), "soak must be a duration"},
		{team.bob, fmt.Sprintf(stages, `, "maxFailures": 9999999999`), "maxFailures must be"},
		{team.bob, fmt.Sprintf(stages, `, "checks": [{"name": "a", "query": "up", "interval": "1d"}]`), "interval"},
		{team.bob, fmt.Sprintf(stages, `, "checks": [{"name": "a", "query": "up", "max": "high"}]`), "must be of type number"},
		{team.bob, fmt.Sprintf(stages, ""), ""},
		{team.bob, `{"automaticOrders": {"promoteTo": "dev", "author": "bob"}}`, ""},
		{team.alice, `{"automaticOrders": {"promoteTo": "dev", "author": "bob"}, "serviceAccountName": "other"}`, ""},
		{team.alice, `{"automaticOrders": {"promoteTo": "prod"}}`, "packagerevisions/approval"},
		{team.alice, `{"workflow": null}`, "packagerevisions/approval"},
		{team.alice, `{"automaticOrders": null}`, ""},
	} {
		if err := team.patchBase(step.as, step.spec); (err == nil) != (step.want == "") || err != nil && !strings.Contains(err.Error(), step.want) {
			t.Errorf("%s: %v, want %q", step.spec, err, step.want)
		}
	}
	err := team.bob.Client.Create(t.Context(), &changev1alpha1.ChangeOrder{ObjectMeta: team.named("back"), Spec: changev1alpha1.ChangeOrderSpec{
		Space: "shop", Workflow: changev1alpha1.WorkflowReference{Space: "shop"}, Author: "bob", Reverts: "other", Automatic: true,
	}})
	if err == nil || !strings.Contains(err.Error(), "only the hub sets spec.automatic") {
		t.Errorf("creating an automatic order by hand: %v", err)
	}
}

func TestRevertWithdrawsRunningOrder(t *testing.T) {
	team := newTeam(t)
	team.space("shop", "", "Base", settings("shop", "hello"))
	team.space("shop-dev", "shop", "Development", nil)
	team.space("shop-prod", "shop", "Production", nil)
	testkit.Must(team, team.patchBase(team.bob, `{"automaticOrders": {"promoteTo": "prod", "author": "bob"}, "workflow": {"stages": [
		{"name": "dev", "whereSpace": "Labels.Stage = 'Development'"}, {"name": "prod", "whereSpace": "Labels.Stage = 'Production'", "soak": "1h"}]}}`))
	for i, greeting := range []string{"bad", "hello"} {
		team.edit("shop", []string{"first", "bad"}[i], greeting, greeting)
		team.awaitAutomatic(fmt.Sprint("shop-", i+2), changev1alpha1.PhaseWaiting, "when dev has been healthy for 1h")
		if dev, prod := team.greeting("shop-dev"), team.greeting("shop-prod"); dev != greeting || prod != "hello" {
			t.Errorf("after publishing %s, dev has %s and prod %s", greeting, dev, prod)
		}
	}
	team.awaitOrder("shop-2", changev1alpha1.PhaseAborted, "revision 3 undoes its change to settings.yaml")
}
