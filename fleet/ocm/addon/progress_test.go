package addon

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	workv1 "open-cluster-management.io/api/work/v1"
)

func TestProgress(t *testing.T) {
	const rendered = `{"addondeploymentconfigs.addon.open-cluster-management.io/default/festina":"h1"}`
	work := func(name, hashes string, observed int64) *workv1.ManifestWork {
		work := &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{Name: name, Generation: 2}}
		if hashes != "" {
			work.Annotations = map[string]string{workv1.ManifestConfigSpecHashAnnotationKey: hashes}
		}
		work.Status.Conditions = []metav1.Condition{
			{Type: workv1.WorkApplied, Status: metav1.ConditionTrue, ObservedGeneration: observed},
			{Type: workv1.WorkAvailable, Status: metav1.ConditionTrue, ObservedGeneration: observed},
		}
		return work
	}
	deployed := work("addon-motto-deploy-0", rendered, 2)
	hook := work("addon-motto-pre-delete", "", 1)
	referent := addonv1alpha1.ConfigReferent{Namespace: "default", Name: "festina"}
	config := []addonv1alpha1.AddOnConfig{{ConfigGroupResource: deploymentConfigs, ConfigReferent: referent}}

	works := func(works ...*workv1.ManifestWork) []*workv1.ManifestWork { return works }
	for name, tc := range map[string]struct {
		unsupported, unrendered bool
		hash                    string
		works                   []*workv1.ManifestWork
		want                    metav1.Condition
	}{
		"unsupported configuration": {unsupported: true,
			want: progressing("False", "ConfigurationUnsupported",
				"Configuration with gvr addon.open-cluster-management.io/addondeploymentconfigs is not supported for this addon")},
		"manifests not applied": {unrendered: true,
			want: progressing("False", "WaitingForManifestApplied", "Waiting for ManagedClusterAddOn ManifestApplied condition")},
		"no works": {hash: "h1",
			want: progressing("True", "Progressing", "progressing... no addon works")},
		"no hash yet": {works: works(deployed),
			want: progressing("True", "Progressing", "progressing... mca and work configs mismatch")},
		"another hash": {hash: "h2", works: works(deployed),
			want: progressing("True", "Progressing", "progressing... mca and work configs mismatch")},
		"stale generation": {hash: "h1", works: works(work("addon-motto-deploy-0", rendered, 1)),
			want: progressing("True", "Progressing", "progressing... work is not ready")},
		"one of two": {hash: "h1", works: works(deployed, work("addon-motto-deploy-1", rendered, 1)),
			want: progressing("True", "Progressing", "progressing... work is not ready")},
		"pre-delete hook is ignored": {hash: "h1", works: works(hook, deployed),
			want: progressing("False", "Completed", "completed with no errors.")},
	} {
		t.Run(name, func(t *testing.T) {
			addon := &addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{Name: "motto"}}
			addon.Spec.Configs = config
			desired := &addonv1alpha1.ConfigSpecHash{ConfigReferent: referent, SpecHash: tc.hash}
			status := &addonv1alpha1.ManagedClusterAddOnStatus{ConfigReferences: []addonv1alpha1.ConfigReference{{
				ConfigGroupResource: deploymentConfigs, ConfigReferent: referent, DesiredConfig: desired}}}
			if !tc.unsupported {
				status.SupportedConfigs = []addonv1alpha1.ConfigGroupResource{deploymentConfigs}
			}
			if !tc.unrendered {
				status.Conditions = []metav1.Condition{{Type: addonv1alpha1.ManagedClusterAddOnManifestApplied}}
			}
			if diff := cmp.Diff(tc.want, progress(status, addon, tc.works)); diff != "" {
				t.Errorf("condition (-want +got):\n%s", diff)
			}
		})
	}
}
