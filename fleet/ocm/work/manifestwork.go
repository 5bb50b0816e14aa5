package work

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	workv1 "open-cluster-management.io/api/work/v1"
)

// scrapeType selects whether feedback is polled or watched.
type scrapeType string

const (
	scrapePoll  scrapeType = "Poll"
	scrapeWatch scrapeType = "Watch"
)

// manifestWork extends the upstream ManifestWork type with feedbackScrapeType, which the pinned OCM API module lacks.
// The agent only patches works, so unknown fields are preserved.
type manifestWork struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`

	Spec   workSpec                  `json:"spec"`
	Status workv1.ManifestWorkStatus `json:"status"`
}

// workSpec overrides ManifestConfigs in the upstream spec. If two fields share a JSON name, the decoder fills the outer
// one.
type workSpec struct {
	workv1.ManifestWorkSpec `json:",inline"`

	ManifestConfigs []manifestConfig `json:"manifestConfigs,omitempty"`
}

// manifestConfig extends ManifestConfigOption with the scrape type.
type manifestConfig struct {
	workv1.ManifestConfigOption `json:",inline"`

	FeedbackScrapeType scrapeType `json:"feedbackScrapeType,omitempty"`
}

type manifestWorkList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`

	Items []manifestWork `json:"items"`
}

// managed reports whether the work has the agent's finalizer. Nothing is applied without it, because the objects could
// not be cleaned up.
func (w *manifestWork) managed() bool {
	return slices.Contains(w.Finalizers, workv1.ManifestWorkFinalizer)
}

// applied reports whether the work has an Applied condition of any status.
func (w *manifestWork) applied() bool {
	return meta.FindStatusCondition(w.Status.Conditions, workv1.WorkApplied) != nil
}

// DeepCopyObject implements runtime.Object.
func (w *manifestWork) DeepCopyObject() runtime.Object {
	out := &manifestWork{TypeMeta: w.TypeMeta}
	w.ObjectMeta.DeepCopyInto(&out.ObjectMeta)
	w.Spec.ManifestWorkSpec.DeepCopyInto(&out.Spec.ManifestWorkSpec)
	w.Status.DeepCopyInto(&out.Status)
	for _, config := range w.Spec.ManifestConfigs {
		out.Spec.ManifestConfigs = append(out.Spec.ManifestConfigs, manifestConfig{
			ManifestConfigOption: *config.ManifestConfigOption.DeepCopy(),
			FeedbackScrapeType:   config.FeedbackScrapeType,
		})
	}
	return out
}

// DeepCopyObject implements runtime.Object.
func (l *manifestWorkList) DeepCopyObject() runtime.Object {
	out := &manifestWorkList{TypeMeta: l.TypeMeta}
	l.ListMeta.DeepCopyInto(&out.ListMeta)
	for i := range l.Items {
		out.Items = append(out.Items, *l.Items[i].DeepCopyObject().(*manifestWork))
	}
	return out
}
