package drift

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func TestKeepForeign(t *testing.T) {
	const (
		account = "apiVersion: v1, kind: ServiceAccount, "
		service = "apiVersion: v1, kind: Service, "
		webhook = "apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, "
	)
	hook := func(expressions string) string {
		return "webhooks: [{name: a, namespaceSelector: {matchExpressions: [" + expressions + "]}}]"
	}
	const own, edited, foreign = "{key: k, operator: In, values: [a]}", "{key: k, operator: In, values: [b]}", "{key: p, operator: Exists}"
	for name, test := range map[string]struct{ kind, previous, desired, live, want string }{
		"prepended":         {account, "", "secrets: [{name: a}]", "secrets: [{name: p}, {name: a}]", "secrets: [{name: p}, {name: a}]"},
		"first own entry":   {account, "", "imagePullSecrets: [{name: a}]", "imagePullSecrets: [{name: p}]", "imagePullSecrets: [{name: a}, {name: p}]"},
		"never set":         {account, "", "", "imagePullSecrets: [{name: p}]", ""},
		"list removed":      {account, "imagePullSecrets: [{name: a}]", "", "imagePullSecrets: [{name: a}]", "imagePullSecrets: []"},
		"malformed":         {account, "", "imagePullSecrets: a", "imagePullSecrets: [{name: p}]", "imagePullSecrets: a"},
		"edited by others":  {webhook, hook(own), hook(own), hook(edited + "," + foreign), hook(own + "," + foreign)},
		"edited by user":    {webhook, hook(own), hook(edited), hook(own + "," + foreign), hook(edited + "," + foreign)},
		"same key appended": {webhook, hook(own), hook(own), hook(own + "," + edited), hook(own + "," + edited)},
		"empty selector":    {webhook, "", "webhooks: [{name: a, namespaceSelector: {}}]", hook(foreign), hook(foreign)},
		"null selector":     {webhook, hook(own), "webhooks: [{name: a, namespaceSelector: null}]", hook(own + "," + foreign), hook(foreign)},
		"empty values":      {webhook, "", hook("{key: p, operator: Exists, values: []}"), hook(foreign), hook(foreign)},
		"another webhook":   {webhook, "", "webhooks: [{name: b, namespaceSelector: {}}]", hook(foreign), "webhooks: [{name: b, namespaceSelector: {}}]"},
		"selector removed":  {service, "", "spec: {}", "spec: {selector: {rollouts-pod-template-hash: x}}", "spec: {}"},
		"key in the manifest": {service, "", "spec: {selector: {rollouts-pod-template-hash: a}}", "spec: {selector: {rollouts-pod-template-hash: x}}",
			"spec: {selector: {rollouts-pod-template-hash: a}}"},
	} {
		t.Run(name, func(t *testing.T) {
			decode := func(fields string) *unstructured.Unstructured {
				decoded := &unstructured.Unstructured{}
				if err := yaml.Unmarshal([]byte("{"+test.kind+fields+"}"), &decoded.Object); err != nil {
					t.Fatal(err)
				}
				return decoded
			}
			desired := decode(test.desired)
			if diff := cmp.Diff(decode(test.want), KeepForeign(desired, decode(test.live), EntriesOf(decode(test.previous)))); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			if !cmp.Equal(desired, decode(test.desired)) {
				t.Error("the manifest was modified")
			}
		})
	}
}
