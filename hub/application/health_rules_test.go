package application

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func ignoreKind(kind string) []corev1alpha1.HealthRule {
	return []corev1alpha1.HealthRule{{Group: "example.com", Kind: kind, Ignore: true}}
}

// deliveredRules rolls out, and returns the kinds of the rules in the Component that the clusters get.
func (s *shop) deliveredRules() string {
	s.t.Helper()
	app := s.rollOut()
	component, err := s.memory.Of(app.UID).build.contents["front"].Component()
	if err != nil {
		s.t.Fatal(err)
	}
	var kinds []string
	for _, rule := range component.Spec.HealthRules {
		kinds = append(kinds, rule.Kind)
	}
	return strings.Join(kinds, " ")
}

func TestHubHealthRulesAreLockedLikeDefinitions(t *testing.T) {
	s := newShop(t)
	s.rollOut()
	restartWith := func(rules []corev1alpha1.HealthRule, want string) {
		t.Helper()
		s.start()
		s.healthRules = rules
		s.edit(func(*corev1alpha1.Application) {})
		if log, got := s.settle(), s.deliveredRules(); log != "" || got != want {
			t.Errorf("new rules on the hub wrote %q with the rules %q, want no write and %q", log, got, want)
		}
		if newer := s.rollOut().Status.NewerDefinitions; len(newer) != 1 || newer[0].Kind != corev1alpha1.HealthRulesKind {
			t.Errorf("newer definitions: %+v", newer)
		}
	}
	expect := func(after string, change func(*corev1alpha1.Application), want string) {
		t.Helper()
		s.edit(change)
		if got := s.deliveredRules(); got != want {
			t.Errorf("after %s, the rules are %q, want %q", after, got, want)
		}
	}
	restartWith(ignoreKind("First"), "")
	expect("a change", setImage("b"), "First")
	first := s.rollOut().Status
	if len(first.NewerDefinitions) > 0 {
		t.Errorf("newer definitions after the rules were adopted: %+v", first.NewerDefinitions)
	}
	expect("adding a rule", func(app *corev1alpha1.Application) { app.Spec.Components[0].HealthRules = ignoreKind("Own") }, "Own First")
	restartWith(nil, "Own First")
	restartWith(ignoreKind("Second"), "Own First")
	expect("a refresh", func(app *corev1alpha1.Application) { app.Spec.RefreshTime = ptr.To(metav1.NewTime(s.now)) }, "Own Second")
	expect("a rollback", func(app *corev1alpha1.Application) { app.Spec.DefinitionRevision = &first.Rollout.Revision }, "Own First")
}

func TestInvalidHealthRuleIsRefused(t *testing.T) {
	s := newShop(t)
	s.rollOut()
	s.edit(func(app *corev1alpha1.Application) {
		app.Spec.Components[0].HealthRules = []corev1alpha1.HealthRule{{Kind: "Pod", Current: "status.phase =="}}
	})
	app, log := s.reconcile()
	ready := meta.FindStatusCondition(app.Status.Conditions, condition.Ready)
	if log != "" || ready.Reason != condition.ReasonInvalidProperties || !strings.Contains(ready.Message, "healthRules[0].current") {
		t.Errorf("wrote %q, and Ready is %+v", log, ready)
	}
}

func TestParseHealthRules(t *testing.T) {
	for text, want := range map[string]string{
		`[{"group":"example.com","kind":"Database","current":"status.ready"}]`: "",
		"- {kind: Service, ignore: true}":                                      "",
		"- {kind: Service, curent: 'true'}":                                    `unknown field "curent"`,
		"- {kind: Service, current: '1 +'}":                                    "healthRules[0].current",
		"kind: Service":                                                        "expected a list",
		strings.Repeat("- {kind: Service, ignore: true}\n", 65):                "limit of 64",
	} {
		rules, err := ParseHealthRules(text)
		if want == "" && (err != nil || len(rules) != 1) || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%.80s: got %v, %v, want the error %q", text, rules, err, want)
		}
	}
}
