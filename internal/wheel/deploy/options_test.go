package deploy

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

func TestGitKeepsUnsetOptions(t *testing.T) {
	const all = `{"patches":[{"patch":"a"}],"targetNamespace":"shop","createNamespace":true,"test":true,"testTimeout":"1m0s"}`
	for _, test := range []struct {
		before, flags string
		release       Release
		want          string
	}{
		{before: all, want: all},
		{before: all, flags: "patches target-namespace test", want: `{}`},
		{before: `{"test":true}`, flags: "test-timeout", release: Release{TestTimeout: time.Hour}, want: `{"test":true,"testTimeout":"1h0m0s"}`},
		{before: `{}`, flags: "test-timeout", release: Release{TestTimeout: time.Hour}, want: "--test-timeout needs --test"},
		{before: `{}`, flags: "create-namespace", release: Release{CreateNamespace: true}, want: "--create-namespace needs --target-namespace"},
	} {
		current := &v1alpha1.GitSource{}
		testkit.Must(t, json.Unmarshal([]byte(test.before), &current.Helm))
		git := &Git{Release: test.release, Changed: func(flag string) bool { return slices.Contains(strings.Fields(test.flags), flag) }}
		var got string
		if source, err := git.applyTo(current); err != nil {
			got = err.Error()
		} else {
			encoded, _ := json.Marshal(source.Helm)
			got = string(encoded)
		}
		if got != test.want {
			t.Errorf("%s with %q: got %s, want %s", test.before, test.flags, got, test.want)
		}
	}
}

func TestOmittedTargetNamespaceIsRejected(t *testing.T) {
	latest := &packagev1alpha1.PackageRevision{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{packagerevision.TargetNamespaceAnnotation: "shop"}}}
	if err := (&Deployment{}).checkReleaseName(latest); err == nil || !strings.Contains(err.Error(), "--target-namespace shop") {
		t.Errorf("got %v", err)
	}
	testkit.Must(t, (&Deployment{TargetNamespace: "other"}).checkReleaseName(latest))
}
