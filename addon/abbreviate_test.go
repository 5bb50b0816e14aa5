package addon

import (
	"bytes"
	"encoding/json"
	"errors"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clienttesting "k8s.io/client-go/testing"
	"open-cluster-management.io/addon-framework/pkg/agent"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	workfake "open-cluster-management.io/api/client/work/clientset/versioned/fake"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"open-cluster-management.io/sdk-go/pkg/apis/work/v1/applier"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/sign"
)

func TestAbbreviatedWorksAreStoredWhole(t *testing.T) {
	workOf := func(addon agent.AgentAddon) *workv1.ManifestWork {
		objects, err := addon.Manifests(&clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: "dev"}},
			&addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{Namespace: "dev", Name: dispatch.AddonName}})
		testkit.Must(t, err)
		work := &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{Namespace: "dev", Name: "agent"}}
		for _, object := range objects {
			raw, err := json.Marshal(object)
			testkit.Must(t, err)
			work.Spec.Workload.Manifests = append(work.Spec.Workload.Manifests, workv1.Manifest{RawExtension: runtime.RawExtension{Raw: raw}})
		}
		return work
	}
	encode := func(work *workv1.ManifestWork) []byte {
		encoded, err := json.Marshal(work)
		testkit.Must(t, err)
		return encoded
	}
	installer, _ := newTestInstaller(t, &testKeys{sign.NewRing()}, &testConfigs{})
	short := newAbbreviations()
	whole, abbreviated := workOf(installer), workOf(abbreviatingAddon{installer, short})
	// addon-framework would split the work at 80% of OCM's limit, but sees only its abbreviated size.
	if size := len(encode(whole)); len(encode(abbreviated)) > size/3 || size > dispatch.MaxManifestBytes*8/10 {
		t.Errorf("the work has %d bytes, and %d abbreviated", size, len(encode(abbreviated)))
	}

	hub := workfake.NewSimpleClientset()
	works := expandingClient{hub, short}.WorkV1().ManifestWorks("dev")
	created, err := works.Create(t.Context(), abbreviated, metav1.CreateOptions{})
	testkit.Must(t, err)
	if first := created.Spec.Workload.Manifests[0].Raw; bytes.Contains(encode(created), []byte(digestField)) || !bytes.Contains(first, []byte("openAPIV3Schema")) {
		t.Errorf("the created work is abbreviated, or begins with %.200s", first)
	}
	_, err = works.Patch(t.Context(), "agent", types.MergePatchType, encode(abbreviated), metav1.PatchOptions{})
	patched := &workv1.ManifestWork{}
	testkit.Must(t, errors.Join(err, json.Unmarshal(hub.Actions()[1].(clienttesting.PatchAction).GetPatch(), patched)))
	if !applier.ManifestWorkEqual(whole, patched) {
		t.Error("the patched work differs from the chart")
	}

	for _, outdated := range []bool{false, true} {
		stored := whole.DeepCopy()
		for i := range stored.Spec.Workload.Manifests {
			if manifest := &stored.Spec.Workload.Manifests[i]; outdated {
				manifest.Raw = bytes.Replace(manifest.Raw, []byte(`"served":true`), []byte(`"served":false`), 1)
			}
		}
		for range 2 { // once for its page, and once by the informer
			_, err = short.transform(stored)
			testkit.Must(t, err)
		}
		if applier.ManifestWorkEqual(abbreviated, stored) == outdated {
			t.Errorf("outdated is %t, but addon-framework would decide otherwise", outdated)
		}
		if _, err := works.Patch(t.Context(), "agent", types.MergePatchType, encode(stored), metav1.PatchOptions{}); (err != nil) != outdated {
			t.Errorf("outdated is %t, and writing it returns %v", outdated, err)
		}
	}
}
