package application

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/hub/internal/revisions"
	"wheelwright.dev/wheelwright/internal/component/assessment"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxHubHealthRules leaves room in a Component for the rules of the Application.
const maxHubHealthRules = 64

// ParseHealthRules reads and checks the hub's health rules, a list in JSON or YAML.
func ParseHealthRules(text string) ([]corev1alpha1.HealthRule, error) {
	var rules []corev1alpha1.HealthRule
	if err := yaml.UnmarshalStrict([]byte(text), &rules); err != nil {
		return nil, fmt.Errorf("expected a list of rules with group, kind and current: %w", err)
	}
	if len(rules) > maxHubHealthRules {
		return nil, fmt.Errorf("%d rules exceed the limit of %d: move some to the components that need them", len(rules), maxHubHealthRules)
	}
	_, err := assessment.Compile(rules)
	return rules, err
}

// healthRulesSnapshot is the content of the ControllerRevision that a lock of the hub's health rules names.
type healthRulesSnapshot struct {
	Rules []corev1alpha1.HealthRule `json:"rules"`
}

func healthRulesLock(rules []corev1alpha1.HealthRule) corev1alpha1.DefinitionLock {
	encoded, _ := json.Marshal(rules) // strings and booleans always encode
	sum := sha256.Sum256(encoded)
	return corev1alpha1.DefinitionLock{Type: corev1alpha1.HealthRulesKind, Name: "hub", APIVersion: "v1", Hash: hex.EncodeToString(sum[:16])}
}

// loadHealthRules adopts the hub's current rules only together with the component's definition. Otherwise an edit of the hub's
// values would roll out every Application at once, and a wrong rule could roll all of them back.
func (l *loader) loadHealthRules(ctx context.Context) (*problem, error) {
	switch {
	case len(l.locks.healthRules) > 0:
		var snapshot healthRulesSnapshot
		missing, err := revisions.ReadSnapshot(ctx, l.get, l.namespace, &l.locks.healthRules[0], &snapshot)
		l.found.HealthRules = snapshot.Rules
		return missing, err
	case len(l.locks.components) == 0:
		l.found.HealthRules = l.healthRules
	}
	return nil, nil
}

// newerHealthRules reports the components whose locked hub rules differ from the current ones.
func newerHealthRules(used locks, current []corev1alpha1.HealthRule) []corev1alpha1.NewerDefinition {
	outdated, wanted := sets.New[string](), healthRulesLock(current)
	if len(current) > 0 {
		for _, lock := range used.components {
			outdated.Insert(lock.Components...)
		}
	}
	for _, lock := range used.healthRules {
		if lock.Hash == wanted.Hash {
			outdated.Delete(lock.Components...)
		} else {
			outdated.Insert(lock.Components...)
		}
	}
	if outdated.Len() == 0 {
		return nil
	}
	return []corev1alpha1.NewerDefinition{{Kind: corev1alpha1.HealthRulesKind, Name: wanted.Name, Components: sets.List(outdated)}}
}
