package deploy

import (
	"reflect"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestUnsupportedHooksAreRejected(t *testing.T) {
	for hook, want := range map[string]string{"PreSync": "", "PostDelete": "job.yaml:1: Job.batch drop-* (PostDelete): the annotation argocd.argoproj.io/hook: PostDelete is not supported"} {
		folder := &manifestset.Folder{Files: content.Files{
			"job.yaml": "apiVersion: batch/v1\nkind: Job\nmetadata: {generateName: drop-, annotations: {argocd.argoproj.io/hook: " + hook + "}}\n",
		}}
		_, deployErr := checkOrder(t.Context(), folder)
		renderer := &Renderer{Emit: func(string, *unstructured.Unstructured) {}, Warn: func(warning string) { t.Error(warning) }}
		for _, err := range []error{deployErr, renderer.Render(t.Context(), "shop", folder)} {
			if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("%s: got %v, want %q", hook, err, want)
			}
		}
	}
}

func TestWithDependencies(t *testing.T) {
	listed := &[]corev1alpha1.ApplicationDependency{{Name: "dns", Optional: true}, {Name: "former"}}
	want := &[]corev1alpha1.ApplicationDependency{{Name: "dns", Optional: true}, {Namespace: "platform", Name: "dns"}}
	if got := withDependencies(listed, []string{"dns", "platform/dns"}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if withDependencies(listed, nil) != listed || withDependencies(listed, []string{}) != nil {
		t.Error("want nil to keep the list, and an empty slice to clear it")
	}
}
