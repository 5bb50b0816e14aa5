package vald

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/examples"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

func file(t *testing.T, replace ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "search.yaml")
	if err := os.WriteFile(path, []byte(strings.NewReplacer(replace...).Replace(string(examples.Vald))), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// hubWithWorks returns a fake hub that has delivered the example to the given number of clusters.
func hubWithWorks(t *testing.T, clusters int) client.Client {
	t.Helper()
	rendered, err := Render(t.Context(), Options{File: file(t)})
	if err != nil {
		t.Fatal(err)
	}
	objects := []client.Object{&valdv1.ValdOperatorRelease{ObjectMeta: metav1.ObjectMeta{Namespace: "search", Name: "search", UID: "uid-1"}}}
	for _, cluster := range rendered.Clusters[:clusters] {
		raw, err := json.Marshal(cluster.Objects[0])
		if err != nil {
			t.Fatal(err)
		}
		work := &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{
			Namespace: cluster.Cluster, Name: "vald", Labels: map[string]string{dispatch.OwnerUIDLabel: "uid-1"},
			Annotations: map[string]string{"vald.wheelwright.dev/agent-pool": "true"},
		}}
		work.Spec.Workload.Manifests = []workv1.Manifest{{RawExtension: runtime.RawExtension{Raw: bytes.Clone(raw)}}}
		objects = append(objects, work)
	}
	scheme := runtime.NewScheme()
	if err := errors.Join(valdv1.AddToScheme(scheme), workv1.Install(scheme)); err != nil {
		t.Fatal(err)
	}
	return fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).Build()
}

func TestDiff(t *testing.T) {
	for name, tc := range map[string]struct {
		clusters int
		file     string
		want     []string
	}{
		"nothing":         {2, file(t), nil},
		"a new cluster":   {1, file(t), []string{"cluster dev-eu: ValdRelease search-dev-eu is new"}},
		"removed cluster": {2, file(t, "role: standby\n      type: cloud\n      active: true", "role: standby\n      type: cloud\n      active: false"), []string{"cluster dev-eu: ValdRelease search-dev-eu is removed"}},
		"another value":   {2, file(t, "dimension: 784", "dimension: 785"), []string{"+       dimension: 785", "+       dimension: 785"}},
		"another name":    {2, file(t, "name: search", "name: other"), []string{"is new", "is new"}},
		"more nodes here": {2, file(t, "replicas: 3", "replicas: 30"), nil},
	} {
		found, warnings, err := Diff(t.Context(), hubWithWorks(t, tc.clusters), Options{File: tc.file})
		if err != nil || len(warnings) > 0 || len(found) != len(tc.want) {
			t.Errorf("%s: got %d differences, warnings %q, %v: %s", name, len(found), warnings, err, strings.Join(found, "\n"))
			continue
		}
		for i, want := range tc.want {
			if !strings.Contains(found[i], want) {
				t.Errorf("%s: got %s, want %q", name, found[i], want)
			}
		}
	}
	// Until every cluster has an ID, the hub neither delivers nor removes anything.
	for name, changed := range map[string]string{
		"no entry of spec.infrastructure is active": file(t, "active: true", "active: false"), `has id ""`: file(t, "id: dev-eu", `id: ""`),
	} {
		found, warnings, err := Diff(t.Context(), hubWithWorks(t, 2), Options{File: changed})
		if err != nil || len(found) > 0 || len(warnings) != 1 || !strings.Contains(warnings[0], name) {
			t.Errorf("%s: got %q, warnings %q, %v", name, found, warnings, err)
		}
	}
}
