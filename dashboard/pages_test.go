package dashboard_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/dashboard"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/application"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// markup is an XSS payload for every free-text field.
const markup = `"'><script>pwned()</script><img src=x onerror=pwned()>`

// hub returns a fake hub with one object of each kind, and markup in every free-text field.
func hub(t *testing.T) client.WithWatch {
	t.Helper()
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		appsv1.AddToScheme, authenticationv1.AddToScheme, authorizationv1.AddToScheme, corev1alpha1.AddToScheme, packagev1alpha1.AddToScheme, changev1alpha1.AddToScheme,
		valdv1.AddToScheme, workv1.Install, clusterv1.Install,
	} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	named := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: "team", Name: name, UID: "1", Generation: 1, Labels: map[string]string{"label": markup}, Annotations: map[string]string{"note": markup}}
	}
	conditions := []metav1.Condition{{Type: condition.Ready, Status: metav1.ConditionFalse, Reason: markup, Message: markup}}
	app := &corev1alpha1.Application{ObjectMeta: named("shop")}
	app.Spec.Components = []corev1alpha1.ApplicationComponent{{Name: "web", Type: markup}}
	app.Status = corev1alpha1.ApplicationStatus{
		ObservedGeneration: 1, AcceptedGeneration: 1, Conditions: conditions, Rollout: &corev1alpha1.ApplicationRollout{Revision: 2, Updated: 1, Failed: 1},
		Counts:              corev1alpha1.ApplicationCounts{Clusters: 1, Desired: 1},
		UnhealthyComponents: []corev1alpha1.ComponentReading{{Component: "web", Cluster: "eu-1", State: "Unhealthy", Reason: condition.ReasonProgressDeadlineExceeded, Message: markup}},
	}
	order := &changev1alpha1.ChangeOrder{ObjectMeta: named("fix")}
	order.Spec = changev1alpha1.ChangeOrderSpec{Description: markup, Space: "shop", Author: markup}
	order.Status = changev1alpha1.ChangeOrderStatus{
		Phase: changev1alpha1.PhaseWaiting, Next: "prod", Conditions: conditions, Warnings: []string{markup},
		Stages: []changev1alpha1.StageStatus{{Name: "prod", Spaces: []string{"shop-prod"}, Members: 1, Message: markup}},
		Held:   []changev1alpha1.HeldSpace{{Space: "shop-prod", Message: markup}},
	}
	space := &changev1alpha1.Space{ObjectMeta: named("shop-prod")}
	space.Status.Conditions = []metav1.Condition{{Type: condition.Healthy, Status: metav1.ConditionFalse, Reason: markup, Message: markup}}
	vald := &valdv1.ValdOperatorRelease{ObjectMeta: named("search")}
	vald.UID = "2"
	vald.Status = valdv1.ValdOperatorReleaseStatus{Phase: markup, Conditions: []metav1.Condition{{Type: markup, Message: markup}}}
	revision := &packagev1alpha1.PackageRevision{ObjectMeta: named("blueprints.web.main")}
	revision.Spec = packagev1alpha1.PackageRevisionSpec{Repository: "blueprints", PackageName: "web", WorkspaceName: "main"}
	revision.Status = packagev1alpha1.PackageRevisionStatus{
		Conditions: conditions, PublishedBy: markup, Conflicts: []packagev1alpha1.Conflict{{File: markup, Resource: markup, Path: markup, Base: markup, Ours: markup, Theirs: markup}},
		RenderStatus: &packagev1alpha1.RenderStatus{Result: packagev1alpha1.ResultList{Items: []packagev1alpha1.FunctionResult{{Image: markup, Stderr: markup, Results: []packagev1alpha1.ResultItem{{Message: markup, Severity: markup}}}}}},
	}
	record := &changev1alpha1.ChangeRecord{ObjectMeta: named("fix-1"), Spec: changev1alpha1.ChangeRecordSpec{
		Order: "fix", By: markup, Message: markup, Evidence: []changev1alpha1.RecordedSpace{{Name: markup, Health: markup, Message: markup}},
	}}
	cluster := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: "eu-1", Labels: map[string]string{"region": markup}}}
	cluster.Status.Conditions = []metav1.Condition{{Type: clusterv1.ManagedClusterConditionAvailable, Status: metav1.ConditionFalse, Message: markup}}
	return fake.NewClientBuilder().WithScheme(scheme).WithObjects(app, order, space, vald, revision, record, cluster).
		WithIndex(space, "metadata.name", func(object client.Object) []string { return []string{object.GetName()} }).
		WithIndex(order, "metadata.name", func(object client.Object) []string { return []string{object.GetName()} }).
		WithIndex(record, "spec.order", func(object client.Object) []string { return []string{object.(*changev1alpha1.ChangeRecord).Spec.Order} }).
		WithIndex(revision, "spec.repository", func(object client.Object) []string {
			return []string{object.(*packagev1alpha1.PackageRevision).Spec.Repository}
		}).
		WithIndex(revision, "spec.packageName", func(object client.Object) []string {
			return []string{object.(*packagev1alpha1.PackageRevision).Spec.PackageName}
		}).WithInterceptorFuncs(interceptor.Funcs{Create: func(ctx context.Context, hub client.WithWatch, object client.Object, _ ...client.CreateOption) error {
		switch review := object.(type) {
		case *authenticationv1.SelfSubjectReview:
			review.Status.UserInfo.Username = markup
		case *authorizationv1.SelfSubjectAccessReview:
		default:
			return hub.Create(ctx, object)
		}
		return nil
	}}).Build()
}

// open returns a function that sends requests as a user of the namespace team.
func open(t *testing.T, hubClient client.WithWatch) func(method, path string, form url.Values) *httptest.ResponseRecorder {
	t.Helper()
	viewer, err := dashboard.NewViewer(t.Context(), hubClient, "team")
	if err != nil {
		t.Fatal(err)
	}
	pages, err := dashboard.Handler(func(*http.Request) (*dashboard.Viewer, error) { return viewer, nil })
	if err != nil {
		t.Fatal(err)
	}
	return func(method, path string, form url.Values) *httptest.ResponseRecorder {
		request, response := httptest.NewRequest(method, path, strings.NewReader(form.Encode())), httptest.NewRecorder()
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		pages.ServeHTTP(response, request)
		return response
	}
}

// hidden matches the hidden fields of a form.
var hidden = regexp.MustCompile(`<input type="hidden" name="(\w+)" value="([^"]*)">`)

// formOf returns the values that submitting the page's form would send.
func formOf(page *httptest.ResponseRecorder) url.Values {
	form := url.Values{}
	for _, field := range hidden.FindAllStringSubmatch(page.Body.String(), -1) {
		form.Set(field[1], field[2])
	}
	return form
}

func TestMarkupIsEscaped(t *testing.T) {
	do := open(t, hub(t))
	for path, want := range map[string]string{
		"/":                                  "Application team/shop",
		"/?by=region":                        "&lt;script&gt;",
		"/clusters/eu-1":                     "&lt;script&gt;",
		"/applications":                      "0 of 1 healthy",
		"/applications/team/shop":            "&lt;script&gt;",
		"/changes":                           "&lt;script&gt;",
		"/changes/team/fix":                  "&lt;script&gt;",
		"/vald":                              "&lt;script&gt;",
		"/vald/team/search":                  "&lt;script&gt;",
		"/packages":                          "&lt;script&gt;",
		"/packages/team/blueprints.web.main": "&lt;script&gt;",
		"/packages?q=" + "%3Cscript%3E":      "&lt;script&gt;",
		"/do/changeorder/team/fix/abort":     "wheel changeorder abort fix -n team --reason WHY",
		"/do/changeorder/team/fix/promote?stage=prod": "The change enters stage prod as soon as its gate is open",
		"/do/application/team/shop/pause":             "No further cluster gets changes of the Application",
	} {
		response := do(http.MethodGet, path, nil)
		text := response.Body.String()
		if response.Code != http.StatusOK || !strings.Contains(text, want) {
			t.Errorf("%s: got %d without %q: %s", path, response.Code, want, text)
		}
		if strings.Contains(text, "<script>") || strings.Contains(text, "<img src=x") || strings.Count(text, "<script") != 2 {
			t.Errorf("%s has markup of a tenant: %s", path, text)
		}
	}
}

// deliver creates a work with healthy feedback.
func deliver(t *testing.T, hubClient client.Client, cluster, owner, kind, name string) {
	t.Helper()
	work := &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{
		Namespace: cluster, Name: name, Labels: map[string]string{dispatch.KindLabel: dispatch.KindObject, dispatch.OwnerUIDLabel: owner},
		Annotations: map[string]string{dispatch.ObjectAnnotation: kind + " team/" + name, dispatch.RevisionAnnotation: "r1"},
	}}
	work.Spec.Workload.Manifests = []workv1.Manifest{{RawExtension: runtime.RawExtension{Raw: fmt.Appendf(nil, `{"kind":%q}`, kind)}}}
	work.Status.Conditions = []metav1.Condition{{Type: workv1.WorkApplied, Status: metav1.ConditionTrue}}
	healthy := true
	work.Status.ResourceStatus.Manifests = []workv1.ManifestCondition{{
		Conditions:      []metav1.Condition{{Type: workv1.ManifestAvailable, Status: metav1.ConditionTrue}},
		StatusFeedbacks: workv1.StatusFeedbackResult{Values: []workv1.FeedbackValue{{Name: dispatch.FeedbackName("r1"), Value: workv1.FieldValue{Type: workv1.Boolean, Boolean: &healthy}}}},
	}}
	if err := hubClient.Create(t.Context(), work); err != nil {
		t.Fatal(err)
	}
}

// The last feedback of an unreachable cluster must not count as healthy.
func TestUnreachableClusterIsOffline(t *testing.T) {
	hubClient := hub(t)
	if err := hubClient.Create(t.Context(), &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: "eu-2"}}); err != nil {
		t.Fatal(err)
	}
	for _, cluster := range []string{"eu-2", "us-1"} { // us-1 has no visible ManagedCluster
		deliver(t, hubClient, cluster, "1", "Component", "shop-web")
		deliver(t, hubClient, cluster, "2", "ValdRelease", "search")
	}
	do := open(t, hubClient)
	for path, row := range map[string]string{
		"/applications/team/shop": `<a class="%s" href="/clusters/%s"`,
		"/vald/team/search":       `<tr><td><span class="health %s">.*</span></td><td><a href="/clusters/%s">`,
		"/":                       `<a class="%s" href="/clusters/%s" title=".*; components: 2 `,
	} {
		text := do(http.MethodGet, path, nil).Body.String()
		for cluster, health := range map[string]string{"eu-2": "offline", "us-1": "healthy"} {
			if !regexp.MustCompile(fmt.Sprintf(row, health, cluster)).MatchString(text) {
				t.Errorf("%s: cluster %s is not %s: %s", path, cluster, health, text)
			}
		}
	}
	if text := do(http.MethodGet, "/clusters/us-1", nil).Body.String(); !strings.Contains(text, `<a href="/vald/team/search">team/search</a></td><td>ValdRelease team/search</td>`) {
		t.Errorf("the cluster does not show Vald: %s", text)
	}
}

// A user without permissions must see the errors, not a healthy fleet.
func TestForbiddenListsAreReported(t *testing.T) {
	forbidden := interceptor.NewClient(hub(t), interceptor.Funcs{List: func(_ context.Context, _ client.WithWatch, list client.ObjectList, _ ...client.ListOption) error {
		return apierrors.NewForbidden(schema.GroupResource{Resource: fmt.Sprintf("%T", list)}, "", nil)
	}})
	text := open(t, forbidden)(http.MethodGet, "/", nil).Body.String()
	for _, kind := range []string{"ManagedClusterList", "ApplicationList", "ChangeOrderList", "ValdOperatorReleaseList"} {
		if !strings.Contains(text, kind+" is forbidden") {
			t.Errorf("no error shown for %s: %s", kind, text)
		}
	}
	if strings.Contains(text, "Everything is healthy") {
		t.Errorf("the page claims a healthy fleet: %s", text)
	}
}

// Two users confirm the same undo. The second must not revert the first.
func TestStaleUndoIsRejected(t *testing.T) {
	hubClient := hub(t)
	do := open(t, hubClient)
	app := &corev1alpha1.Application{}
	publish := func(number int64, typ string) {
		t.Helper()
		revision := &appsv1.ControllerRevision{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: fmt.Sprint("shop-", number)}, Revision: number}
		revision.Labels = map[string]string{application.ApplicationUIDLabel: "1", application.RevisionLabel: fmt.Sprint(number)}
		revision.Data.Raw = fmt.Appendf(nil, `{"components":[{"name":"web","type":%q}]}`, typ)
		if err := hubClient.Create(t.Context(), revision); err != nil {
			t.Fatal(err)
		}
		if err := hubClient.Get(t.Context(), client.ObjectKey{Namespace: "team", Name: "shop"}, app); err != nil {
			t.Fatal(err)
		}
		app.Status.Rollout.Revision = number
		if err := hubClient.Update(t.Context(), app); err != nil {
			t.Fatal(err)
		}
	}
	publish(4, "good")
	publish(5, "broken")
	const undo = "/do/application/team/shop/undo"
	form := formOf(do(http.MethodGet, undo, nil))
	for _, want := range []int{http.StatusSeeOther, http.StatusConflict} {
		response := do(http.MethodPost, undo, form)
		if response.Code != want {
			t.Errorf("got %d, want %d: %s", response.Code, want, response.Body)
		}
		if err := hubClient.Get(t.Context(), client.ObjectKeyFromObject(app), app); err != nil || app.Spec.Components[0].Type != "good" {
			t.Errorf("the Application is %s: %v", app.Spec.Components[0].Type, err)
		}
		if want == http.StatusSeeOther {
			publish(6, "good")
		}
	}
}

// A stale confirmation must not reduce another user's later promotion.
func TestStalePromotionIsRejected(t *testing.T) {
	hubClient := hub(t)
	do := open(t, hubClient)
	const promote = "/do/changeorder/team/fix/promote?stage=prod"
	form, order := formOf(do(http.MethodGet, promote, nil)), &changev1alpha1.ChangeOrder{}
	if err := hubClient.Get(t.Context(), client.ObjectKey{Namespace: "team", Name: "fix"}, order); err != nil {
		t.Fatal(err)
	}
	order.Spec.PromoteTo = "later"
	if err := hubClient.Update(t.Context(), order); err != nil {
		t.Fatal(err)
	}
	response := do(http.MethodPost, promote, form)
	if err := hubClient.Get(t.Context(), client.ObjectKeyFromObject(order), order); err != nil || response.Code != http.StatusConflict || order.Spec.PromoteTo != "later" {
		t.Errorf("got %d, and promoteTo is %s: %v", response.Code, order.Spec.PromoteTo, err)
	}
}

func TestCauseIsEscaped(t *testing.T) {
	hubClient, app := hub(t), &corev1alpha1.Application{}
	if err := hubClient.Get(t.Context(), client.ObjectKey{Namespace: "team", Name: "shop"}, app); err != nil {
		t.Fatal(err)
	}
	app.Status.UnhealthyComponents[0].Cause = "Unschedulable: <b>"
	if err := hubClient.Update(t.Context(), app); err != nil {
		t.Fatal(err)
	}
	do := open(t, hubClient)
	for _, path := range []string{"/applications/team/shop", "/clusters/eu-1"} {
		if page := do(http.MethodGet, path, nil).Body.String(); !strings.Contains(page, "Unschedulable: &lt;b&gt;") {
			t.Errorf("%s lacks the cause:\n%s", path, page)
		}
	}
}
