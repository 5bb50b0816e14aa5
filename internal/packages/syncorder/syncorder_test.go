package syncorder

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

func object(kind, metadata string, annotations ...string) string {
	versions := map[string]string{
		"Job": "batch/v1", "Deployment": "apps/v1", "Issuer": "example.com/v1", "CustomResourceDefinition": "apiextensions.k8s.io/v1",
		"Application": "core.wheelwright.dev/v1alpha1",
	}
	return fmt.Sprintf("---\napiVersion: %s\nkind: %s\nmetadata: {%s, annotations: {%s}}\n", cmp.Or(versions[kind], "v1"), kind, metadata, strings.Join(annotations, ", "))
}

func wave(number any) string  { return fmt.Sprintf("%s: %q", WaveAnnotation, fmt.Sprint(number)) }
func hook(name string) string { return fmt.Sprintf("%s: %q", HookAnnotation, name) }

func describe(text string) (string, error) {
	objects, err := content.Parse("all.yaml", text)
	if err != nil {
		return "", err
	}
	steps, err := Steps(objects)
	var parts []string
	for _, step := range steps {
		var names []string
		for _, object := range step.Objects {
			names = append(names, cmp.Or(object.GetName(), object.GeneratedName()))
		}
		parts = append(parts, step.Name()+"="+strings.Join(names, ","))
	}
	return strings.Join(parts, " "), err
}

func TestObjectsAreSortedIntoSteps(t *testing.T) {
	for name, test := range map[string]struct{ text, want string }{
		"without annotations": {object("Service", "name: b") + object("Deployment", "name: a") + object("Application", "name: own"), "objects=b,a"},
		"waves are numbers": {
			object("Service", "name: ten", wave(10)) + object("Service", "name: two", wave(2)) + object("Service", "name: plain") +
				object("Service", "name: zero", wave(0)) + object("Service", "name: early", wave(-1)),
			"wave-1=early objects=plain,zero wave2=two wave10=ten",
		},
		"hooks surround all waves": {
			object("Job", "name: check", hook("PostSync"), wave(-5)) + object("Job", "generateName: migrate-", hook("PreSync"), wave(9)) +
				object("Job", "name: backup", hook("PreSync")) + object("Job", "name: notify", hook("PostSync, PreSync"), wave(10)) + object("Service", "name: web", wave(1)),
			"presync=backup,migrate-,notify wave1=web postsync=check,notify",
		},
		"a Job's account precedes it": {
			object("Job", "name: migrate", hook("PreSync")) + object("ServiceAccount", "name: account", hook("PreSync")), "presync-objects=account presync=migrate",
		},
		"namespaces and definitions precede their first use": {
			object("Namespace", "name: db") + object("Namespace", "name: late") + object("Job", "name: migrate, namespace: db", hook("PreSync")) +
				object("CustomResourceDefinition", "name: issuers") + "spec: {group: example.com, names: {kind: Issuer}}\n" +
				object("Issuer", "name: ca", wave(-1)) + object("Service", "name: web, namespace: late", wave(1)),
			"presync-objects=db presync=migrate wave-1=issuers,ca objects=late wave1=web",
		},
		"Argo CD's hook overrides Helm's": {object("Job", "name: migrate", hook("PreSync"), "helm.sh/hook: pre-install"), "presync=migrate"},
		"Helm 2's CRD hook is ignored":    {object("CustomResourceDefinition", "name: issuers", "helm.sh/hook: crd-install"), "objects=issuers"},
	} {
		if got, err := describe(test.text); err != nil || got != test.want {
			t.Errorf("%s: got %q (%v), want %q", name, got, err, test.want)
		}
	}
}

func TestStepsErrors(t *testing.T) {
	var manyWaves string
	for i := range MaxSteps + 1 {
		manyWaves += object("Service", fmt.Sprint("name: s", i), wave(i))
	}
	for text, wants := range map[string][]string{
		object("Job", "name: drop", hook("PostDelete")) + object("Job", "name: restore", hook("SyncFail")) + object("Job", "name: wipe", "helm.sh/hook: pre-delete"): {
			"all.yaml:2: Job.batch drop: the annotation argocd.argoproj.io/hook: PostDelete", "Job.batch restore", "SyncFail", "Job.batch wipe", "helm.sh/hook: pre-delete",
		},
		object("Job", "name: a", hook("PreSync,PostDelete")):                                             {"hook: PostDelete is not supported"},
		object("Job", "generateName: a-", hook("Sync")):                                                  {"a-*", "hook: Sync is not supported"},
		object("Job", "name: a", hook("presync")):                                                        {"hook: presync is not supported"},
		object("Job", "name: a", hook("PreSync")) + object("Pod", "name: b", hook("PreSync")):            {"Pod b", "only Jobs"},
		object("Job", "name: a", hook("PostSync")) + object("Secret", "name: b", hook("PreSync")):        {"Secret b", "no Job has this one"},
		object("Job", "name: a", hook("PreSync")) + object("Secret", "generateName: b", hook("PreSync")): {"generateName is not supported"},
		object("Application", "name: a", hook("PreSync")):                                                {"only Jobs"},
		object("Job", "generateName: migrate-"):                                                          {"all.yaml:2: Job: metadata.generateName is not supported", "set metadata.name"},
		object("Service", "name: a", wave("first")):                                                      {"Service a", "whole number"},
		manyWaves: {"18 steps"},
	} {
		_, err := describe(text)
		for _, want := range wants {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("the error %v lacks %q, for:\n%s", err, want, text)
			}
		}
	}
}

func TestWarnings(t *testing.T) {
	objects, err := content.Parse("all.yaml", object("Application", "name: own", wave(1))+object("Secret", "name: key", hook("PreSync"))+object("Job", "name: a", hook("PreSync")))
	got := Warnings(objects)
	if err != nil || len(got) != 2 || !strings.HasSuffix(got[0], "Application.core.wheelwright.dev own") || !strings.HasSuffix(got[1], "stay afterwards: Secret key") {
		t.Errorf("got %q (%v)", got, err)
	}
}

func TestHookDeletePolicyWarning(t *testing.T) {
	for annotation, want := range map[string]int{
		argoDeletePolicyAnnotation + ": HookSucceeded":                    1,
		argoDeletePolicyAnnotation + `: "BeforeHookCreation, HookFailed"`: 1,
		helmDeletePolicyAnnotation + ": hook-succeeded":                   1,
		argoDeletePolicyAnnotation + ": BeforeHookCreation":               0,
		helmDeletePolicyAnnotation + ": before-hook-creation":             0,
	} {
		objects, err := content.Parse("job.yaml", object("Job", "name: a", hook("PreSync")+", "+annotation))
		if got := Warnings(objects); err != nil || len(got) != want {
			t.Errorf("%s: got %q (%v), want %d warnings", annotation, got, err, want)
		}
	}
}
