package stages

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func space(t *testing.T, text string) *changev1alpha1.Space {
	t.Helper()
	parsed := &changev1alpha1.Space{}
	testkit.Must(t, yaml.UnmarshalStrict([]byte(text), parsed))
	return parsed
}

const inherited = `
  targetNamespace: store
  serviceAccountName: deployer
  secrets: [{name: token}]
  ignoreFields: [{kind: Deployment}]
  healthRules: [{kind: Widget}]
  deletionProtection: true
  removalLimit: 10%
  proposedBy: ann`

const base = `
metadata: {name: shop, namespace: team, labels: {team: a, app.kubernetes.io/instance: fleet}}
spec:
  package: {repository: default, name: web}
  valuesFiles: [common.yaml]
  overrides: [{components: [{name: a}]}]
  workflow:
    stages:
    - {name: dev, whereSpace: "Labels.Stage = 'dev'"}
    - {name: prod, target: {clusters: [a], rolloutStrategy: {type: All}}, path: chart, valuesFiles: [prod.yaml], overrides: [{components: [{name: b}]}]}` + inherited

const variant = `
metadata:
  name: shop-prod
  namespace: team
  labels: {team: a, Stage: prod}
  annotations: {change.wheelwright.dev/owned-by: shop, change.wheelwright.dev/application-suffix: -prod}
spec:
  package: {repository: default, name: web-prod}
  upstream: shop
  cloneUpstream: true
  target: {clusters: [a], rolloutStrategy: {type: All}}
  path: chart
  valuesFiles: [common.yaml, prod.yaml]
  overrides: [{components: [{name: a}]}, {components: [{name: b}]}]` + inherited

func TestVariantInheritsBaseSettings(t *testing.T) {
	if diff := cmp.Diff([]*changev1alpha1.Space{space(t, variant)}, decide(space(t, base), nil).write); diff != "" {
		t.Error(diff)
	}
}

func TestUpdatePreservesForeignFields(t *testing.T) {
	want := space(t, strings.Replace(variant, "team: a,", "team: a, example.com/cost: a,", 1)+"\n  confirmedRemovals: [{id: a}]")
	if got := decide(space(t, base), []changev1alpha1.Space{*want}); len(got.write)+len(got.problems) > 0 {
		t.Errorf("up-to-date variant: got %+v", got)
	}
	edited := want.DeepCopy()
	edited.Spec.Path, edited.Labels["frozen"], edited.Annotations[changev1alpha1.AllowValdAnnotation] = "other", "no", "true"
	if diff := cmp.Diff([]*changev1alpha1.Space{want}, decide(space(t, base), []changev1alpha1.Space{*edited}).write); diff != "" {
		t.Error(diff)
	}
}

func TestConflictingSpacesAreUntouched(t *testing.T) {
	unowned := strings.Replace(variant, "owned-by: shop", "other: a", 1)
	for _, tc := range []struct{ base, existing, reason, message string }{
		{base, unowned, condition.ReasonOwnedByAnother, "kubectl annotate space shop-prod -n team change.wheelwright.dev/owned-by=shop"},
		{base, strings.Replace(unowned, "store", "elsewhere", 1), condition.ReasonOwnedByAnother, "another upstream, package or target namespace"},
		{base, strings.Replace(variant, "web-prod", "mine", 1), condition.ReasonOwnedByAnother, "another upstream, package or target namespace"},
		{base, strings.Replace(unowned, "shop-prod", "mine", 1), condition.ReasonOwnedByAnother, "Space mine has the package web-prod"},
		{"{metadata: {name: shop}}", variant, condition.ReasonConfirmationRequired, "kubectl delete space shop-prod -n team"},
		{strings.Replace(base, "type: All", "typ: All", 1), variant, condition.ReasonInvalidStage, `unknown field "typ"`},
	} {
		baseSpace := space(t, tc.base)
		got := decide(baseSpace, []changev1alpha1.Space{*space(t, tc.existing)})
		if ready := got.condition(baseSpace); len(got.write) > 0 || ready.Reason != tc.reason || !strings.Contains(ready.Message, tc.message) {
			t.Errorf("got %d writes and %+v, want %s: %s", len(got.write), ready, tc.reason, tc.message)
		}
	}
}
