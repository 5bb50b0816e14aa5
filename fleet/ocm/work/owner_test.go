package work

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
)

func reference(name, uid string) metav1.OwnerReference {
	return metav1.OwnerReference{
		APIVersion: "work.open-cluster-management.io/v1", Kind: "AppliedManifestWork", Name: name, UID: types.UID(uid),
	}
}

func TestMergeOwner(t *testing.T) {
	ours, renewed, theirs := reference("ours", "1"), reference("ours", "2"), reference("theirs", "3")
	for name, tc := range map[string]struct {
		references []metav1.OwnerReference
		released   bool
		want       []metav1.OwnerReference
		changed    bool
	}{
		"first owner":            {nil, false, []metav1.OwnerReference{ours}, true},
		"one more owner":         {[]metav1.OwnerReference{theirs}, false, []metav1.OwnerReference{theirs, ours}, true},
		"owner already":          {[]metav1.OwnerReference{ours, theirs}, false, []metav1.OwnerReference{ours, theirs}, false},
		"recreated record":       {[]metav1.OwnerReference{renewed}, false, []metav1.OwnerReference{ours}, true},
		"release":                {[]metav1.OwnerReference{theirs, ours}, true, []metav1.OwnerReference{theirs}, true},
		"release when not owner": {[]metav1.OwnerReference{theirs}, true, []metav1.OwnerReference{theirs}, false},
	} {
		t.Run(name, func(t *testing.T) {
			got, changed := mergeOwner(tc.references, ownership{reference: ours, released: tc.released})
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("owners (-want +got):\n%s", diff)
			}
			if changed != tc.changed {
				t.Errorf("changed %v, want %v", changed, tc.changed)
			}
		})
	}
}

func TestOrphaned(t *testing.T) {
	object := workv1.ManifestResourceMeta{Version: "v1", Resource: "configmaps", Namespace: "default", Name: "cm"}
	rule := func(namespace, name string) *workv1.SelectivelyOrphan {
		return &workv1.SelectivelyOrphan{OrphaningRules: []workv1.OrphaningRule{
			{Resource: "configmaps", Namespace: namespace, Name: name},
		}}
	}
	for name, tc := range map[string]struct {
		option *workv1.DeleteOption
		want   bool
	}{
		"no option":                    {nil, false},
		"foreground":                   {&workv1.DeleteOption{PropagationPolicy: "Foreground", SelectivelyOrphan: rule("default", "cm")}, false},
		"orphan":                       {&workv1.DeleteOption{PropagationPolicy: "Orphan"}, true},
		"selectively, this one":        {&workv1.DeleteOption{PropagationPolicy: "SelectivelyOrphan", SelectivelyOrphan: rule("default", "cm")}, true},
		"selectively, another":         {&workv1.DeleteOption{PropagationPolicy: "SelectivelyOrphan", SelectivelyOrphan: rule("default", "other")}, false},
		"selectively, other namespace": {&workv1.DeleteOption{PropagationPolicy: "SelectivelyOrphan", SelectivelyOrphan: rule("other", "cm")}, false},
		"selectively, no wildcards":    {&workv1.DeleteOption{PropagationPolicy: "SelectivelyOrphan", SelectivelyOrphan: rule("default", "*")}, false},
		"selectively, no rules":        {&workv1.DeleteOption{PropagationPolicy: "SelectivelyOrphan"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			if got := orphaned(object, tc.option); got != tc.want {
				t.Errorf("orphaned %v, want %v", got, tc.want)
			}
		})
	}
}

func TestPruneAction(t *testing.T) {
	ours, theirs := reference("ours", "1"), reference("theirs", "2")
	foreign := metav1.OwnerReference{APIVersion: "v1", Kind: "ConfigMap", Name: "foreign", UID: "3"}
	now := metav1.Now()
	for name, tc := range map[string]struct {
		owners   []metav1.OwnerReference
		recorded string
		deleted  *metav1.Time
		want     pruneAction
	}{
		"sole owner":                {[]metav1.OwnerReference{ours}, "uid", nil, pruneDelete},
		"with a foreign owner":      {[]metav1.OwnerReference{foreign, ours}, "uid", nil, pruneDelete},
		"not ours":                  {[]metav1.OwnerReference{theirs}, "uid", nil, pruneSkip},
		"no owner":                  {nil, "uid", nil, pruneSkip},
		"shared":                    {[]metav1.OwnerReference{ours, theirs}, "uid", nil, pruneRelease},
		"shared and recreated":      {[]metav1.OwnerReference{ours, theirs}, "former", nil, pruneRelease},
		"recreated":                 {[]metav1.OwnerReference{ours}, "former", nil, pruneSkip},
		"terminating":               {[]metav1.OwnerReference{ours}, "uid", &now, pruneWait},
		"shared and terminating":    {[]metav1.OwnerReference{ours, theirs}, "uid", &now, pruneRelease},
		"recreated and terminating": {[]metav1.OwnerReference{ours}, "former", &now, pruneSkip},
	} {
		t.Run(name, func(t *testing.T) {
			live := &unstructured.Unstructured{Object: map[string]any{}}
			live.SetUID("uid")
			live.SetOwnerReferences(tc.owners)
			live.SetDeletionTimestamp(tc.deleted)
			if got := pruneActionFor(live, tc.recorded, ours); got != tc.want {
				t.Errorf("action %v, want %v", got, tc.want)
			}
		})
	}
}
