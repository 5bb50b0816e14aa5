package assessment

import (
	"strings"
	"testing"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func mustCompile(t testing.TB, rules ...corev1alpha1.HealthRule) *Rules {
	t.Helper()
	compiled, err := Compile(rules)
	if err != nil {
		t.Fatal(err)
	}
	return compiled
}

func doorRule(current string) corev1alpha1.HealthRule {
	return corev1alpha1.HealthRule{Group: "example.org", Kind: "Door", Current: current}
}

func TestRuleIsEvaluatedAsInFlux(t *testing.T) {
	rule := doorRule("status.open")
	rule.InProgress, rule.Failed = "has(status.moving)", "has(status.jammed)"
	checkExamples(t, mustCompile(t, rule), map[string][]example{unknownKind: {
		{status("moving: 1, jammed: 1, open: true"), Progressing, "inProgress is true"},
		{status("jammed: 1, open: true, phase: Broken"), Failed, "failed is true; status.phase is Broken"},
		{status("open: true, phase: Failed"), Healthy, ""},
		{status("open: false"), Progressing, "current is false"},
		{status("open: true, observedGeneration: 1"), Progressing, "generation 1, not 2"},
		{status("jammed: 1, observedGeneration: 3"), Progressing, "generation 3, not 2"},
		{status("open: true, observedGeneration: '1'"), Healthy, ""},
		{"", Progressing, "no status yet"},
		{status("other: 1"), Progressing, "current cannot be evaluated: no such key: open"},
		{status("open: wide"), Progressing, "type string, not bool"},
	}})
}

func TestLanguage(t *testing.T) {
	fields := "type: Opaque, data: {key: aGk=}, spec: {replicas: 2}, " + status("replicas: 2, since: '2026-01-01T00:00:00Z'", conditions("Ready=True@2", "Synced=True"))
	for _, expression := range []string{
		"status.conditions.filter(c, c.type == 'Ready').all(c, c.status == 'True' && c.observedGeneration == metadata.generation)",
		"status.conditions.exists_one(c, c.type in ['Ready', 'Available'])",
		"type == 'Opaque' && kind == 'Door' && apiVersion.endsWith('/v1')",
		"string(base64.decode(data.key)) == 'hi'",
		"status.?phase.orValue('none') == 'none' && [?status.?phase] == []",
		"sets.contains(status.conditions.map(c, c.type), ['Ready', 'Synced'])",
		"spec.replicas > 1.5 && size(status.conditions) == 2.0",
		"timestamp(status.since).getHours() == 0",
		"{'a': [1, 'b']}.a[1] == 'b'",
		"'%s-%.1f'.format([kind, 1.0]).replace('-', ' ').split(' ').join('/') == 'Door/1.0'",
		"status.missing || true",
	} {
		checkExamples(t, mustCompile(t, doorRule(expression)), map[string][]example{unknownKind: {{fields, Healthy, ""}}})
	}
}

func TestPrecedence(t *testing.T) {
	rules := mustCompile(t,
		corev1alpha1.HealthRule{Group: "cert-manager.io", Ignore: true},
		corev1alpha1.HealthRule{Group: "cert-manager.io", Kind: "Issuer", Current: "false"},
		corev1alpha1.HealthRule{Group: "cert-manager.io", Kind: "Issuer", Current: "true"},
		corev1alpha1.HealthRule{Kind: "service", Current: "true"},
	)
	for _, test := range []struct {
		kind, fields string
		want         Result
	}{
		{"cert-manager.io/v1 Certificate", "", Result{State: Healthy, Exempt: true, ByUserRule: true}},
		{"cert-manager.io/v1 Issuer", withConditions("Ready=True"), Result{State: Progressing, ByUserRule: true}},
		{"cert-manager.io/v1 Issuer", "metadata: {annotations: {core.wheelwright.dev/health: ignore}}", Result{State: Healthy, Exempt: true}},
		{"v1 Service", "spec: {type: LoadBalancer}", Result{State: Healthy, ByUserRule: true}},
		{"serving.knative.dev/v1 Service", "", Result{State: Progressing}},
	} {
		got := rules.Assess(newObject(t, test.kind, test.fields))
		if got.Message, got.Reason = "", ""; got != test.want {
			t.Errorf("%s {%s}: got %+v, want %+v", test.kind, test.fields, got, test.want)
		}
	}
}

func TestCompileRefuses(t *testing.T) {
	for want, rule := range map[string]corev1alpha1.HealthRule{
		"current: is required":                         doorRule(" "),
		"current: invalid CEL at line 1, column 16":    doorRule("status.phase =="),
		"current: the result has the type int":         doorRule("size(status.conditions)"),
		"current: the result has the type list(dyn)":   doorRule("status.conditions.filter(c, c.ok)"),
		"current: invalid CEL at line 1, column 14: u": doorRule("status.isTrue('Ready')"),
		"current: the result is a list":                doorRule("[true]"),
		"current: has 5000 characters":                 doorRule("true" + strings.Repeat(" ", 4996)),
		"current: invalid CEL: error parsing regexp":   doorRule("status.phase.matches('(')"),
		"failed: the result has the type string":       {Kind: "Pod", Current: "true", Failed: "'yes'"},
		"inProgress: invalid CEL":                      {Kind: "Pod", Current: "true", InProgress: "a b"},
		"ignore: cannot be combined":                   {Kind: "Pod", Ignore: true, Failed: "true"},
		`group: "example.org/v1" is not`:               {Group: "example.org/v1", Ignore: true},
		`group: "v1" is not`:                           {Group: "v1", Kind: "Pod", Ignore: true},
		`kind: "*" is not`:                             {Group: "example.org", Kind: "*", Ignore: true},
		"kind: a rule needs":                           {Current: "true"},
	} {
		if _, err := Compile([]corev1alpha1.HealthRule{doorRule("true"), rule}); err == nil || !strings.HasPrefix(err.Error(), "healthRules[1]."+want) {
			t.Errorf("got %v, want healthRules[1].%s", err, want)
		}
	}
}

func TestNestedLiteralsCompile(t *testing.T) {
	mustCompile(t, doorRule("size([1]"+strings.Repeat(".map(m, {m: m})", 60)+") > 0"))
}

func TestCostLimit(t *testing.T) {
	fields := status("text: "+strings.Repeat("x", 10_000), "items: ["+strings.Repeat("1, ", 200)+"1]")
	for _, expression := range []string{
		"status.items.all(a, status.items.all(b, status.items.all(c, a == c)))",
		"size([status.text]" + strings.Repeat(".map(s, s + s)", 60) + ") > 0",
		"size([status.items]" + strings.Repeat(".map(l, l + l)", 60) + ") > 0",
		"size([1]" + strings.Repeat(".map(l, [l, l])", 60) + ") > 0",
		"size([1]" + strings.Repeat(".map(m, {1: m, 2: m})", 60) + ") > 0",
		"status.text.replace('', status.text) == '' || true",
		"status.text.split('').join(status.text) == ''",
		"'%.999999999f'.format([1.0]) == ''",
	} {
		t.Run(expression[:30], func(t *testing.T) {
			checkExamples(t, mustCompile(t, doorRule(expression)), map[string][]example{unknownKind: {{fields, Progressing, "exceeds the cost limit"}}})
		})
	}
	checkExamples(t, mustCompile(t, doorRule("size(status.items.filter(i, i == 1).map(i, [i])) == 201")), map[string][]example{unknownKind: {{fields, Healthy, ""}}})
}
