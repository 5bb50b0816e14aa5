package application

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/revisions"
	"wheelwright.dev/wheelwright/hub/internal/variants"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// spec replaces the fields of the spec that the YAML has.
func (s *shop) spec(text string) {
	s.t.Helper()
	s.edit(func(app *corev1alpha1.Application) {
		if strings.HasPrefix(text, "components:") {
			app.Spec.Components = nil
		}
		if strings.Contains(text, "overrides:") {
			app.Spec.Overrides = nil
		}
		if err := yaml.UnmarshalStrict([]byte(text), &app.Spec); err != nil {
			s.t.Fatal(err)
		}
	})
}

func (s *shop) cluster(name string) *clusterv1.ManagedCluster {
	s.t.Helper()
	cluster := &clusterv1.ManagedCluster{}
	if err := s.hubClient.Get(s.t.Context(), client.ObjectKey{Name: name}, cluster); err != nil {
		s.t.Fatal(err)
	}
	return cluster
}

// label sets a label of clusters, or removes it if the value is empty.
func (s *shop) label(key, value string, names ...string) {
	s.t.Helper()
	for _, name := range names {
		cluster := s.cluster(name)
		if metav1.SetMetaDataLabel(&cluster.ObjectMeta, key, value); value == "" {
			delete(cluster.Labels, key)
		}
		if err := s.hubClient.Update(s.t.Context(), cluster); err != nil {
			s.t.Fatal(err)
		}
	}
}

// expect reconciles until nothing changes any more, and compares what was written, in any order.
func (s *shop) expect(what, want string) *corev1alpha1.Application {
	s.t.Helper()
	var written []string
	for quiet := 0; ; {
		app, log := s.reconcile()
		s.dispatcher.Finish()
		if written = append(written, strings.Fields(log)...); log != "" {
			quiet = 0
		} else if quiet++; quiet == 2 {
			if slices.Sort(written); strings.Join(written, " ") != want {
				s.t.Fatalf("%s: wrote %q, want %q; %+v", what, written, want, app.Status.Conditions)
			}
			return app
		}
	}
}

// assertImage checks that a cluster has the component front with an image.
func (s *shop) assertImage(cluster, image string) {
	s.t.Helper()
	app := applicationWith("web")
	setImage(image)(app)
	found, _, err := s.reader().loadDefinitions(s.t.Context(), app, locks{})
	want, failed := variants.ContentOf(app, app.Spec.Components[0], found["front"])
	if err := errors.Join(err, failed); err != nil {
		s.t.Fatal(err)
	}
	if !want.Is(s.dispatcher.Works[cluster][want.WorkName()].Annotations[dispatch.ContentHashAnnotation]) {
		s.t.Errorf("cluster %s does not run image %s", cluster, image)
	}
}

func (s *shop) records() int {
	s.t.Helper()
	list := &appsv1.ControllerRevisionList{}
	if err := s.hubClient.List(s.t.Context(), list, client.HasLabels{revisions.ValuesLabel}); err != nil {
		s.t.Fatal(err)
	}
	return len(list.Items)
}

func assertCondition(t *testing.T, app *corev1alpha1.Application, typ, reason string, parts ...string) {
	t.Helper()
	cond := meta.FindStatusCondition(app.Status.Conditions, typ)
	if cond == nil || cond.Reason != reason || slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(cond.Message, part) }) {
		t.Errorf("%s is %+v, want %s with %q", typ, cond, reason, parts)
	}
}

const (
	byRegion = `components: [{name: front, type: web, properties: {image: {fromCluster: {template: "${name}.${labels.region}"}}}}]`
	onAll    = "+a/store-front +b/store-front +c/store-front"
)

func regionalShop(t *testing.T) *shop {
	t.Helper()
	s := newShop(t)
	s.label("region", "eu", "a", "b", "c")
	s.spec(byRegion)
	s.expect("the first revision", onAll)
	return s
}

func TestMissingLabelBlocksOneCluster(t *testing.T) {
	s := regionalShop(t)
	s.label("region", "", "a")
	assertCondition(t, s.expect("a removed label", ""), condition.Ready, condition.ReasonClusterValueMissing, "on a", `label "region"`)
	s.spec(strings.Replace(byRegion, "${name}", "v2", 1))
	if app := s.expect("a new revision", "+b/store-front +c/store-front"); app.Status.Rollout.StableRevision != 2 {
		t.Errorf("rollout = %+v", app.Status.Rollout)
	}
	s.now = s.now.Add(time.Hour)
	s.start()
	s.dispatcher.SigningEpoch = "next"
	s.expect("a new key after a restart", onAll)
	s.assertImage("a", "a.eu")
	s.assertImage("b", "v2.eu")
	s.label("region", "us", "a")
	assertCondition(t, s.expect("the label is back", "+a/store-front"), condition.Ready, condition.ReasonReady)
	s.assertImage("a", "v2.us")
}

func TestRelabelFollowsStrategy(t *testing.T) {
	s := regionalShop(t)
	s.label("team", "x", "a", "b", "c")
	if s.expect("a label that is not read", ""); s.records() != 1 {
		t.Errorf("it made %d records", s.records())
	}
	for _, region := range []string{"us", "eu"} { // the second returns to earlier values
		s.spec("paused: true")
		s.label("region", region, "a", "b", "c")
		s.expect("a relabel during a pause", "")
		s.dispatcher.Sick["a"] = true
		s.spec("paused: false")
		s.expect("the first wave", "+a/store-front")
		s.start()
		s.expect("a restart", "")
		s.dispatcher.Sick["a"] = false
		if app := s.expect("the other waves", "+b/store-front +c/store-front"); app.Status.Rollout.Revision != 1 {
			t.Errorf("a relabel made revision %d", app.Status.Rollout.Revision)
		}
		s.assertImage("c", "c."+region)
	}
	s.now = s.now.Add(time.Hour)
	if s.expect("later", ""); s.records() != 1 {
		t.Errorf("%d records are left, and one is in use", s.records())
	}
}

func TestClosedWindowHoldsRelabel(t *testing.T) {
	s := regionalShop(t)
	hold := func(why string) {
		s.edit(func(app *corev1alpha1.Application) {
			app.Annotations = map[string]string{corev1alpha1.HoldRemovalAnnotation: why}
		})
	}
	s.dispatcher.Sick["a"] = true
	s.label("region", "us", "a", "b")
	s.expect("the first wave", "+a/store-front")
	hold("ChangeWindow freeze is closed")
	s.dispatcher.Sick["a"] = false
	s.label("region", "us", "c")
	s.start()
	assertCondition(t, s.expect("a closed window", ""), condition.Ready, condition.ReasonPaused, "ChangeWindow freeze")
	hold("")
	s.expect("an open window", "+b/store-front +c/store-front")
}

func TestJoiningClusterGetsStableVariant(t *testing.T) {
	s := newShop(t)
	s.label("region", "eu", "a", "b", "c")
	s.spec(byRegion + "\nplacement: {clusters: [a, b]}")
	s.expect("the first revision", "+a/store-front +b/store-front")
	s.dispatcher.Sick["a"] = true
	s.spec(strings.Replace(byRegion, "${name}", "v2", 1))
	s.expect("the second revision", "+a/store-front")
	s.spec("placement: {clusters: [a, b, c]}")
	s.expect("a cluster joins", "+c/store-front")
	s.label("region", "us", "c")
	s.start()
	s.dispatcher.SigningEpoch = "next"
	s.expect("a new key", onAll)
	s.assertImage("c", "c.eu")
}

func TestOverridesFollowStrategy(t *testing.T) {
	s := newShop(t)
	s.expect("the base", onAll)
	s.label("size", "large", "b", "c")
	s.dispatcher.Sick["b"] = true
	s.spec(`overrides:
- {clusterSelector: {matchLabels: {size: large}}, components: [{name: front, properties: {image: large}}]}
- {clusters: [c], components: [{name: front, patch: [{op: replace, path: /image, value: {fromParameter: own}}]}]}
parameters: {own: special}`)
	s.expect("the first wave", "+b/store-front")
	s.dispatcher.Sick["b"] = false
	s.expect("the second wave", "+c/store-front")
	s.assertImage("b", "large")
	s.assertImage("c", "special")
	s.spec("overrides: []")
	s.expect("no overrides", "+b/store-front +c/store-front")
	s.assertImage("c", "a")
}

func TestOverrideDisablesComponent(t *testing.T) {
	s := newShop(t)
	s.spec(`components: [{name: db, type: web, properties: {image: a}}, {name: front, type: web, properties: {image: a}, dependsOn: [{name: db}]}]
overrides: [{clusterSelector: {matchLabels: {db: external}}, components: [{name: db, disabled: true}]}]`)
	s.expect("the base", "+a/store-db +a/store-front +b/store-db +b/store-front +c/store-db +c/store-front")
	s.label("db", "external", "b")
	assertCondition(t, s.expect("a relabel", "+b/store-front -b/store-db"), condition.Ready, condition.ReasonReady)
}

func TestInvalidOverridesRejectSpec(t *testing.T) {
	s := newShop(t)
	s.expect("the base", onAll)
	for text, want := range map[string]string{
		`overrides: [{components: [{name: frnt}]}]`:                                                      `overrides[0]: there is no component "frnt"`,
		`overrides: [{clusters: [c], components: [{name: front, properties: {image: 1}}]}]`:              "on cluster c, with overrides[0]",
		`overrides: [{clusters: [c], components: [{name: front, properties: {image: null}}]}]`:           "missing required",
		`overrides: [{clusters: [later], components: [{name: front, properties: {imag: x}}]}]`:           "with overrides[0]",
		`overrides: [{clusters: [c], components: [{name: front, patch: [{op: remove, path: /x}]}]}]`:     "patch[0] (remove /x)",
		`overrides: [{clusters: [c], components: [{name: front, disabled: true}]}]`:                      "all components are disabled",
		`overrides: [{components: [{name: front, properties: {image: {fromCluster: {lable: x}}}}]}]`:     `no field "lable"`,
		`overrides: [{clusters: [c], components: [{name: front, traits: [{type: x, disabled: true}]}]}]`: "no trait x",
	} {
		s.spec(text)
		assertCondition(t, s.expect(text, ""), condition.Accepted, condition.ReasonInvalidProperties, want)
	}
}

// countingChecker is a Checker that counts the checks of each distinct properties.
type countingChecker struct {
	Checker
	mutex sync.Mutex
	calls map[string]int
}

func (c *countingChecker) Check(ctx context.Context, work evaluate.Work) error {
	c.mutex.Lock()
	c.calls[string(work.Properties)]++
	c.mutex.Unlock()
	return c.Checker.Check(ctx, work)
}

func TestVariantsAreValidatedIndependently(t *testing.T) {
	s := newShop(t)
	checker := &countingChecker{Checker: s.checker, calls: map[string]int{}}
	s.checker = checker
	if err := s.hubClient.Create(t.Context(), componentDefinition("sized", "parameters: size: int & <10\noutputs: []")); err != nil {
		t.Fatal(err)
	}
	s.label("size", "3", "a", "b")
	s.label("size", "30", "c")
	s.spec(`components: [{name: front, type: sized, properties: {size: {fromCluster: {label: size, type: integer}}}}]`)
	assertCondition(t, s.expect("a value out of range", "+a/store-front +b/store-front"), condition.Ready, condition.ReasonInvalidProperties, "on c")
	if checker.calls[`{"size":3}`] != 1 || checker.calls[`{"size":30}`] != 1 {
		t.Errorf("checks: %v", checker.calls)
	}
}

func TestOverrideAddsTraitAndProperties(t *testing.T) {
	s := newShop(t)
	if err := s.hubClient.Create(t.Context(), traitDefinition("label", "", labelSource)); err != nil {
		t.Fatal(err)
	}
	s.spec(`components: [{name: front, type: web}]
overrides:
- {clusters: [a, b, c], components: [{name: front, properties: {image: a}}]}
- {clusters: [b], components: [{name: front, traits: [{type: label, properties: {team: x}}]}]}`)
	app := s.expect("the overrides", onAll)
	s.assertImage("a", "a")
	if problems, err := Vet(t.Context(), app, s.hubClient, s.checker); err != nil || len(problems) > 0 {
		t.Errorf("Vet: %v, %v", problems, err)
	}
	for name, traits := range map[string]int{"a": 0, "b": 1} {
		if got, err := ForCluster(app, s.cluster(name)); err != nil || len(got.Spec.Components[0].Traits) != traits {
			t.Errorf("cluster %s gets %+v: %v", name, got, err)
		}
	}
	if len(app.Status.TraitLocks) != 1 {
		t.Errorf("the trait is not locked: %+v", app.Status.TraitLocks)
	}
}

// Earlier releases accepted any map with the key fromCluster.
func TestDirectiveLookalikeStaysData(t *testing.T) {
	app := applicationWith("web")
	app.Spec.Components[0].Properties.Raw = []byte(`{"migrate":{"fromCluster":"old"}}`)
	got, err := ForCluster(app, &clusterv1.ManagedCluster{})
	if err != nil || string(got.Spec.Components[0].Properties.Raw) != `{"migrate":{"fromCluster":"old"}}` {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestClaimsAndAnnotationsAreReadAndWatched(t *testing.T) {
	app := applicationWith("web")
	if mayReadClaims(app) != nil {
		t.Error("an Application without directives is watched")
	}
	app.Spec.Components[0].Properties.Raw = []byte(`{"a":{"fromCluster":{"annotation":"x/a"}},"c":{"fromCluster":{"claim":"id.k8s.io"}}}`)
	before := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: "a", Annotations: map[string]string{"x/a": "1"}}}
	after := before.DeepCopy()
	after.Status.ClusterClaims = []clusterv1.ManagedClusterClaim{{Name: "id.k8s.io", Value: "2"}}
	if mayReadClaims(app) == nil || !claimsChanged().Update(event.UpdateEvent{ObjectOld: before, ObjectNew: after}) {
		t.Error("a new claim is not noticed")
	}
	blocked := &BlockedError{}
	if _, err := ForCluster(app, before); !errors.As(err, &blocked) || blocked.Reason != condition.ReasonClusterValueMissing {
		t.Errorf("without the claim: %v", err)
	}
	if got, err := ForCluster(app, after); err != nil || string(got.Spec.Components[0].Properties.Raw) != `{"a":"1","c":"2"}` {
		t.Errorf("got %+v, %v", got, err)
	}
	after.Annotations["x/a"] = strings.Repeat("x", variants.MaxValuesBytes)
	if _, err := ForCluster(app, after); !errors.As(err, &blocked) || blocked.Reason != condition.ReasonTooLarge {
		t.Errorf("with a huge annotation: %v", err)
	}
}

// timeoutChecker is a Checker that times out for cluster b.
type timeoutChecker struct {
	timeouts int
}

func (o *timeoutChecker) Check(_ context.Context, work evaluate.Work) error {
	if !strings.Contains(string(work.Properties), "b.eu") || o.timeouts == 0 {
		return nil
	}
	o.timeouts--
	return &evaluate.LimitError{Name: "web", Err: errors.New("did not end within 10s")}
}

func TestValidationTimeoutBacksOff(t *testing.T) {
	s, checker := newShop(t), &timeoutChecker{timeouts: 2}
	s.checker = checker
	s.label("region", "eu", "a", "b", "c")
	s.spec(byRegion)
	app := s.expect("the first timeout", "+a/store-front +c/store-front")
	if last := s.memory.Of(app.UID).last; checker.timeouts != 1 || last.expires.IsZero() || last.result.deadline.IsZero() {
		t.Fatalf("%d timeouts are left, and the retry is at %v", checker.timeouts, last.expires)
	}
	s.now = s.now.Add(variants.FirstRetry)
	s.expect("the second timeout", "")
	s.now = s.now.Add(variants.FirstRetry)
	s.expect("within the longer delay", "")
	s.now = s.now.Add(variants.FirstRetry)
	s.expect("after it", "+b/store-front")
}
