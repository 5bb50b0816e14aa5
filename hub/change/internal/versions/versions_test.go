package versions

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/helmchart"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/platform/workers"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

func TestMain(m *testing.M) {
	workers.Serve()
	os.Exit(m.Run())
}

func pod(name, image string) string {
	return fmt.Sprintf("apiVersion: v1\nkind: Pod\nmetadata: {name: %s}\nspec: {containers: [{name: main, image: \"%s\"}]}\n", name, image)
}

var shopChart = content.Files{
	"Chart.yaml":         "{apiVersion: v2, name: shop, version: 1.2.0, appVersion: '7', dependencies: [{name: cache, version: 1.0.0, condition: cache.enabled}]}",
	"values.yaml":        "{tag: '', cache: {enabled: false}}",
	"values.schema.json": `{"$ref": "https://schemas.example.com/shop.json#/definitions/values"}`,
	"templates/web.yaml": `{{ if .Values.fail }}{{ fail "it needs a cluster" }}{{ end }}` + "\n" + pod("web", "web:{{ .Values.tag | default .Chart.AppVersion }}"),
	"templates/test.yaml": "apiVersion: v1\nkind: Pod\nmetadata: {name: test, annotations: {helm.sh/hook: test}}\n" +
		"spec: {containers: [{name: main, image: tester}]}\n",
	"charts/cache/Chart.yaml":           "{apiVersion: v2, name: cache, version: 1.0.0}",
	"charts/cache/templates/cache.yaml": pod("cache", "cache:1"),
}

// subjectOf returns an Application whose first component has the stored content, if any.
func subjectOf(t *testing.T, spec string, format corev1alpha1.ContentFormat, stored []byte, clusters int) Subject {
	subject := Subject{Application: &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "shop"}}}
	testkit.Must(t, yaml.UnmarshalStrict([]byte(spec), &subject.Spec))
	if stored != nil {
		subject.Spec.Components[0].Content = &corev1alpha1.ContentReference{Format: format, Chunks: []string{chunk.Digest(stored)}}
		subject.Read = func(context.Context, *corev1alpha1.ContentReference) ([]byte, error) { return stored, nil }
	}
	for i := range clusters {
		subject.Clusters = append(subject.Clusters, &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("c", i)}})
	}
	return subject
}

func TestInspectRendersCharts(t *testing.T) {
	archive, err := helmchart.Pack(shopChart)
	testkit.Must(t, err)
	for name, tc := range map[string]struct{ properties, overrides, images, incomplete string }{
		"defaults":            {images: "web:7"},
		"an enabled subchart": {properties: "values: {cache: {enabled: true}}", images: "cache:1 web:7"},
		"an integer tag":      {properties: "values: {tag: 20260131}, integerValues: [/tag]", images: "web:20260131"},
		"a patch": {images: "mirror/web:7",
			properties: `patches: [{target: {name: web}, patch: '[{"op": "replace", "path": "/spec/containers/0/image", "value": "mirror/web:7"}]'}]`},
		"values of one cluster":    {overrides: "{clusters: [c1], components: [{name: chart, properties: {values: {tag: canary}}}]}", images: "web:7 web:canary"},
		"values of other clusters": {overrides: "{clusters: [c9], components: [{name: chart, properties: {values: {tag: canary}}}]}", images: "web:7"},
		"a value from a Secret":    {properties: "values: {tag: {fromSource: secret/web.tag}}", images: "web:7", incomplete: "only clusters can resolve"},
		"a template that fails":    {properties: "values: {fail: true}", incomplete: "it needs a cluster"},
	} {
		spec := fmt.Sprintf("{components: [{name: chart, type: helm, properties: {chart: ./chart, %s}}], overrides: [%s]}", tc.properties, tc.overrides)
		var got changev1alpha1.ReleaseVersion
		testkit.Must(t, Inspect(t.Context(), []Subject{subjectOf(t, spec, corev1alpha1.ContentChart, archive, 2)}, &got))
		if diff := cmp.Diff([]changev1alpha1.ChartVersion{{Name: "shop", Version: "1.2.0", AppVersion: "7"}}, got.Charts); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
		if strings.Join(got.Images, " ") != tc.images || !strings.Contains(got.Incomplete, tc.incomplete) || tc.incomplete == "" && got.Incomplete != "" {
			t.Errorf("%s: got %v (%s), want %s (%s)", name, got.Images, got.Incomplete, tc.images, tc.incomplete)
		}
	}
}

func TestInspectLimits(t *testing.T) {
	var entries []string
	for i := range maxImages + 1 {
		entries = append(entries, fmt.Sprintf(`{"name": "p%d", "value": {"kind": "Pod", "spec": {"containers": [{"image": "web:%[1]d%s"}]}}}`, i, strings.Repeat("x", maxText)))
	}
	objects := []byte(`{"objects": [` + strings.Join(entries, ",") + `]}`)
	for name, tc := range map[string]struct {
		subject    Subject
		images     int
		incomplete string
	}{
		"many stored objects": {subjectOf(t, "{components: [{name: objects, type: kubernetes-objects}]}", corev1alpha1.ContentObjects, objects, 1), maxImages, "32 images are listed"},
		"many configurations": {subjectOf(t, "{components: [{name: web, type: webservice, properties: {image: {fromCluster: {template: 'web:${name}'}}}}]}", "", nil, 20), maxConfigurations, "differ"},
		"a remote chart":      {subjectOf(t, "{components: [{name: web, type: helm, properties: {chart: web, version: 1.0.0}}]}", "", nil, 1), 0, "the clusters download"},
		"a damaged chart":     {subjectOf(t, "{components: [{name: web, type: helm}]}", corev1alpha1.ContentChart, []byte("no archive"), 1), 0, "reading its chart"},
	} {
		var got changev1alpha1.ReleaseVersion
		testkit.Must(t, Inspect(t.Context(), []Subject{tc.subject}, &got))
		if len(got.Images) != tc.images || len(strings.Join(got.Images, "")) > tc.images*maxText || !strings.Contains(got.Incomplete, tc.incomplete) {
			t.Errorf("%s: got %d images (%s), want %d (%s)", name, len(got.Images), got.Incomplete, tc.images, tc.incomplete)
		}
	}
}

func TestInspectReturnsReadErrors(t *testing.T) {
	subject := subjectOf(t, "{components: [{name: web, type: helm}]}", corev1alpha1.ContentChart, []byte("unread"), 1)
	subject.Read = func(context.Context, *corev1alpha1.ContentReference) ([]byte, error) { return nil, chunk.ErrMissing }
	if err := Inspect(t.Context(), []Subject{subject}, &changev1alpha1.ReleaseVersion{}); !errors.Is(err, chunk.ErrMissing) {
		t.Errorf("got %v", err)
	}
}

func TestCommitOfUnchangedCopy(t *testing.T) {
	copyOf := func(name, source, pushed string) (revision packagev1alpha1.PackageRevision) {
		revision.Name, revision.Status.Pushed = name, pushed
		revision.Spec.Tasks = []packagev1alpha1.Task{{Edit: &packagev1alpha1.PackageEditTaskSpec{Source: packagev1alpha1.PackageRevisionRef{Name: source}}}}
		return revision
	}
	published := []packagev1alpha1.PackageRevision{copyOf("a", "gone", "files"), copyOf("b", "a", ""), copyOf("c", "b", ""), copyOf("d", "a", "files"), copyOf("e", "e", "")}
	published[0].Spec.Commit = &packagev1alpha1.Commit{ID: "abc"}
	for at, want := range []string{"abc", "abc", "abc", "", ""} {
		if got := commitOf(published, at).ID; got != want {
			t.Errorf("%s: got %q, want %q", published[at].Name, got, want)
		}
	}
}

func TestPushKeepsRunningVersions(t *testing.T) {
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}
	app.Status.Rollout = &corev1alpha1.ApplicationRollout{StableRevision: 4}
	app.Status.Deliveries = &corev1alpha1.ApplicationDeliveries{Components: []corev1alpha1.DeliveredComponent{{Revision: 2}}}
	var earlier []changev1alpha1.ReleaseVersion
	for i, revision := range []int64{6, 5, 4, 4, 3, 2, 1} {
		earlier = append(earlier, changev1alpha1.ReleaseVersion{Revision: int64(7 - i), Applications: map[string]int64{"shop": revision}})
	}
	var got []int64
	for _, version := range Push(changev1alpha1.ReleaseVersion{Revision: 8}, earlier, []*corev1alpha1.Application{app}) {
		got = append(got, version.Revision)
	}
	if diff := cmp.Diff([]int64{8, 7, 5, 2}, got); diff != "" {
		t.Error(diff)
	}
}
