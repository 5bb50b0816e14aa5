package addon

import (
	"testing"

	"wheelwright.dev/wheelwright/dispatch"
)

func TestSecretsLast(t *testing.T) {
	component, secret := dispatch.Work{Name: "component"}, dispatch.Work{Name: "secret", Owner: dispatch.Owner{Kind: dispatch.SecretOwner}}
	for name, c := range map[string]struct {
		policy, wantPolicy, want string
		works                    []dispatch.Work
	}{
		"Waiting":            {"", "", "component", []dispatch.Work{secret, component}},
		"Deleting":           {OnDisableDelete, OnDisableDelete, "component", []dispatch.Work{secret, component}},
		"OnlyASecretIsLeft":  {"", OnDisableDelete, "secret", []dispatch.Work{secret}},
		"OrphanedAfterUsers": {OnDisableOrphan, OnDisableOrphan, "secret", []dispatch.Work{secret}},
	} {
		if policy, works := secretsLast(c.policy, c.works); policy != c.wantPolicy || len(works) != 1 || works[0].Name != c.want {
			t.Errorf("%s: got policy %q for %v", name, policy, works)
		}
	}
}
