package conformance

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
)

type (
	workCheck   = func(*workv1.ManifestWork) error
	recordCheck = func(*workv1.AppliedManifestWork) error
	objectCheck = func(object) error
)

// condition is an expected condition. Empty fields match anything.
type condition struct {
	kind       string
	status     metav1.ConditionStatus
	reason     string
	message    string // substring
	generation int64
}

func (c condition) in(conditions []metav1.Condition) error {
	found := meta.FindStatusCondition(conditions, c.kind)
	switch {
	case found == nil:
		return fmt.Errorf("there is no condition %s", c.kind)
	case found.Status != c.status,
		c.reason != "" && found.Reason != c.reason,
		!strings.Contains(found.Message, c.message),
		c.generation != 0 && found.ObservedGeneration != c.generation:
		return fmt.Errorf("condition %+v, want %+v", *found, c)
	}
	return nil
}

// has checks that the work has the condition.
func has(c condition) workCheck {
	return func(work *workv1.ManifestWork) error { return c.in(work.Status.Conditions) }
}

// lacks checks that the work has no condition of the given type.
func lacks(kind string) workCheck {
	return func(work *workv1.ManifestWork) error {
		if meta.FindStatusCondition(work.Status.Conditions, kind) != nil {
			return fmt.Errorf("there is a condition %s", kind)
		}
		return nil
	}
}

// applied checks the Applied condition at the work's current generation.
func applied(status metav1.ConditionStatus) workCheck {
	return func(work *workv1.ManifestWork) error {
		return condition{kind: workv1.WorkApplied, status: status, generation: work.Generation}.in(work.Status.Conditions)
	}
}

func available(status metav1.ConditionStatus) workCheck {
	return has(condition{kind: workv1.WorkAvailable, status: status})
}

// manifestHas checks a condition of the manifest at the given ordinal.
func manifestHas(ordinal int, c condition) workCheck {
	return func(work *workv1.ManifestWork) error {
		manifest, err := manifestAt(work, ordinal)
		if err != nil {
			return err
		}
		return c.in(manifest.Conditions)
	}
}

func manifestAt(work *workv1.ManifestWork, ordinal int) (*workv1.ManifestCondition, error) {
	manifests := work.Status.ResourceStatus.Manifests
	if ordinal >= len(manifests) {
		return nil, fmt.Errorf("there are only %d manifests in the status", len(manifests))
	}
	return &manifests[ordinal], nil
}

// manifestApplied checks a manifest's Applied condition at the work's current generation.
func manifestApplied(ordinal int, status metav1.ConditionStatus) workCheck {
	return func(work *workv1.ManifestWork) error {
		return manifestHas(ordinal, condition{
			kind: workv1.ManifestApplied, status: status, generation: work.Generation,
		})(work)
	}
}

func manifestAvailable(ordinal int, status metav1.ConditionStatus, reason string) workCheck {
	return manifestHas(ordinal, condition{kind: workv1.ManifestAvailable, status: status, reason: reason})
}

func feedbackSynced(ordinal int, status metav1.ConditionStatus, reason string) workCheck {
	return manifestHas(ordinal, condition{kind: "StatusFeedbackSynced", status: status, reason: reason})
}

// values checks a manifest's exact feedback values, in any order.
func values(ordinal int, want map[string]any) workCheck {
	return func(work *workv1.ManifestWork) error {
		manifest, err := manifestAt(work, ordinal)
		if err != nil {
			return err
		}
		got := map[string]any{}
		for _, value := range manifest.StatusFeedbacks.Values {
			got[value.Name] = valueOf(value.Value)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			return fmt.Errorf("feedback of manifest %d (-want +got):\n%s", ordinal, diff)
		}
		return nil
	}
}

// valueOf converts a feedback value to its Go type, or describes it if its type and field disagree.
func valueOf(value workv1.FieldValue) any {
	switch {
	case value.Type == workv1.Boolean && value.Boolean != nil:
		return *value.Boolean
	case value.Type == workv1.Integer && value.Integer != nil:
		return *value.Integer
	case value.Type == workv1.String && value.String != nil:
		return *value.String
	}
	return fmt.Sprintf("%+v", value)
}

// recorded checks that the record lists exactly the named objects.
func recorded(names ...string) recordCheck {
	return func(record *workv1.AppliedManifestWork) error {
		var got []string
		for _, resource := range record.Status.AppliedResources {
			got = append(got, resource.Name)
		}
		slices.Sort(got)
		slices.Sort(names)
		if diff := cmp.Diff(names, got); diff != "" {
			return fmt.Errorf("recorded (-want +got):\n%s", diff)
		}
		return nil
	}
}

// evicting checks whether the record's eviction has started.
func evicting(want bool) recordCheck {
	return func(record *workv1.AppliedManifestWork) error {
		if got := record.Status.EvictionStartTime != nil; got != want {
			return fmt.Errorf("eviction has started: %v, want %v", got, want)
		}
		return nil
	}
}

// ownedBy checks that the object has exactly these owners.
func ownedBy(records ...*workv1.AppliedManifestWork) objectCheck {
	return func(live object) error {
		want := []types.UID{}
		for _, record := range records {
			want = append(want, record.UID)
		}
		got := []types.UID{}
		for _, owner := range live.GetOwnerReferences() {
			got = append(got, owner.UID)
		}
		slices.Sort(want)
		slices.Sort(got)
		if diff := cmp.Diff(want, got); diff != "" {
			return fmt.Errorf("owners (-want +got):\n%s", diff)
		}
		return nil
	}
}

// field checks the value at a path of the object.
func field(want any, path ...string) objectCheck {
	return func(live object) error {
		got, _, err := unstructured.NestedFieldNoCopy(live.Object, path...)
		if err != nil {
			return err
		}
		if diff := cmp.Diff(want, got); diff != "" {
			return fmt.Errorf("%s (-want +got):\n%s", strings.Join(path, "."), diff)
		}
		return nil
	}
}

// managedBy checks the object's exact field managers and their operations.
func managedBy(managers ...string) objectCheck {
	return func(live object) error {
		var got []string
		for _, entry := range live.GetManagedFields() {
			got = append(got, entry.Manager+" "+string(entry.Operation))
		}
		slices.Sort(got)
		return equal(managers, slices.Compact(got))
	}
}

// sameUID checks that the object was not recreated.
func sameUID(want object) objectCheck {
	return func(live object) error {
		if live.GetUID() != want.GetUID() {
			return fmt.Errorf("it is another object: UID %s, want %s", live.GetUID(), want.GetUID())
		}
		return nil
	}
}

var errNotDeleting = errors.New("it is not being deleted")

func equal[T any](want, got T) error {
	if diff := cmp.Diff(want, got); diff != "" {
		return fmt.Errorf("(-want +got):\n%s", diff)
	}
	return nil
}
