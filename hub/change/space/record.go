package space

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/internal/record"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// entry is a change to a Space that was made outside an order.
type entry struct {
	typ           changev1alpha1.RecordType
	user, message string
	// key distinguishes the entry from others of the same type and Space.
	key      string
	revision *packagev1alpha1.PackageRevision
}

// record logs entries under the protection that the Space had when they happened.
func (r *Reconciler) record(ctx context.Context, space *changev1alpha1.Space, entries []entry) error {
	for _, e := range entries {
		recorded := changev1alpha1.RecordedSpace{Name: space.Name}
		if e.revision != nil {
			recorded.Revision, recorded.Contents = e.revision.Status.Revision, e.revision.Status.Resources
		}
		if !space.IsEnforced() {
			e.message += "; the workflow is not enforced"
		}
		err := record.Write(ctx, r.hubClient, space, e.key, changev1alpha1.ChangeRecordSpec{
			Time: metav1.NewMicroTime(r.now()), Type: e.typ, Stage: space.Status.Protection.Stage, By: e.user, Message: e.message,
			Spaces: []changev1alpha1.RecordedSpace{recorded},
		})
		if err != nil {
			return fmt.Errorf("recording a change of Space %s: %w", space.Name, err)
		}
	}
	return nil
}

// protectedFields hashes what only approvers can edit under an enforced workflow. The policy wheelwright-enforced-spaces has the same list.
// Any deployer can change spec.paused, which is recorded too.
func protectedFields(space *changev1alpha1.Space, isGated bool) map[string]string {
	spec := space.Spec
	switch {
	case isGated:
	case len(space.TargetedStages()) > 0: // its variants inherit all other fields
		spec.Git, spec.AutomaticOrders, spec.ProposedBy, spec.ConfirmedRemovals = nil, nil, "", nil
	default:
		spec = changev1alpha1.SpaceSpec{Upstream: spec.Upstream, Workflow: spec.Workflow, EnforceWorkflow: spec.EnforceWorkflow, DependsOn: spec.DependsOn, Paused: spec.Paused}
	}
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(toJSON(spec), &fields) // always a JSON object
	delete(fields, "package")                 // immutable
	hashes := map[string]string{}
	add := func(name string, value []byte) {
		sum := sha256.Sum256(value)
		hashes[name] = fmt.Sprintf("%x", sum[:8])
	}
	for name, value := range fields {
		add("spec."+name, value)
	}
	annotations := maps.Clone(space.Annotations)
	for _, name := range []string{changev1alpha1.ChangedByAnnotation, changev1alpha1.ChangedAtAnnotation, changev1alpha1.FetchAnnotation, corev1.LastAppliedConfigAnnotation} {
		delete(annotations, name)
	}
	for name, values := range map[string]map[string]string{"labels": space.Labels, "annotations": annotations} {
		if len(values) > 0 {
			add(name, toJSON(values))
		}
	}
	return hashes
}

func toJSON[T changev1alpha1.SpaceSpec | map[string]string](value T) []byte {
	text, _ := json.Marshal(value) // it was decoded from JSON
	return text
}

// recordedState returns the state of a Space once all its changes, including the given number of new edits, are
// recorded.
func recordedState(space *changev1alpha1.Space, next *changev1alpha1.SpaceProtection, published []packagev1alpha1.PackageRevision, edits int) changev1alpha1.RecordedState {
	state := changev1alpha1.RecordedState{
		Revision: newestNumber(published), Fields: protectedFields(space, next.Gated), ChangedAt: space.Annotations[changev1alpha1.ChangedAtAnnotation], Edits: int64(edits),
	}
	if before := space.Status.Protection; before != nil {
		state.Edits += before.Recorded.Edits
	}
	return state
}

// editor returns the user who made the last protected edit of a Space, or "" if unknown.
func editor(space *changev1alpha1.Space) string {
	if space.IsEnforced() || space.Annotations[changev1alpha1.ChangedAtAnnotation] != space.Status.Protection.Recorded.ChangedAt {
		return space.Annotations[changev1alpha1.ChangedByAnnotation]
	}
	return ""
}

// editsOf returns the edit of a Space since the last record, if there is one.
func editsOf(space *changev1alpha1.Space) []entry {
	before := space.Status.Protection
	if before == nil {
		return nil
	}
	current, all := protectedFields(space, before.Gated), map[string]string{}
	maps.Copy(all, before.Recorded.Fields)
	maps.Copy(all, current)
	changed := slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(name string) bool { return current[name] == before.Recorded.Fields[name] })
	if len(changed) == 0 {
		return nil
	}
	message := fmt.Sprintf("edited %s of Space %s", strings.Join(changed, ", "), space.Name)
	switch isPause := slices.Equal(changed, []string{"spec.paused"}); {
	case isPause && space.Spec.Paused:
		message = "paused Space " + space.Name
	case isPause:
		message = "resumed Space " + space.Name
	}
	return []entry{{typ: changev1alpha1.RecordEdited, user: editor(space), key: fmt.Sprint(before.Recorded.Edits, space.Generation, current), message: message}}
}

// deletionOf returns the entry for a deleted Space, if it was gated or a base with gates.
func deletionOf(space *changev1alpha1.Space) []entry {
	if protection := space.Status.Protection; protection == nil || !protection.Gated && protection.Base != space.Name {
		return nil
	}
	return []entry{{typ: changev1alpha1.RecordEdited, user: editor(space), key: "deleted", message: "deleted Space " + space.Name}}
}

// publicationsOf returns the revisions that were published for a gated Space by hand since the last record.
func publicationsOf(space *changev1alpha1.Space, published []packagev1alpha1.PackageRevision) (entries []entry) {
	if !space.IsGated() {
		return nil
	}
	for i := range published {
		revision := &published[i]
		isNew := revision.Status.PublishTimestamp != nil && revision.Status.Revision > space.Status.Protection.Recorded.Revision
		isForced := revision.Spec.Approval != nil && revision.Spec.Approval.ForcedStages != nil
		isManual := revision.Labels[changev1alpha1.OrderLabel] == "" && gate.IsCleared(space, revision)
		if isNew && (isForced || isManual) {
			entries = append(entries, entry{
				typ: changev1alpha1.RecordBypassed, user: revision.Status.PublishedBy, key: string(revision.UID), revision: revision,
				message: fmt.Sprintf("published revision %d for Space %s past the gate of %s", revision.Status.Revision, space.Name, gate.NameStages(space.Status.Protection.Stages)),
			})
		}
	}
	return entries
}

// directEditsOf returns the edits that users made to the released objects of a gated Space. The next release removes
// the annotation that names the user.
func directEditsOf(space *changev1alpha1.Space, existing []released) (entries []entry) {
	for _, object := range existing {
		user, verb := object.GetAnnotations()[changev1alpha1.ChangedByAnnotation], "edited"
		if user == "" || !space.IsGated() {
			continue
		}
		if !object.GetDeletionTimestamp().IsZero() {
			verb = "deleted"
		}
		entries = append(entries, entry{
			typ: changev1alpha1.RecordEdited, user: user, key: fmt.Sprintln(object.GetUID(), object.GetGeneration(), user, verb),
			message: fmt.Sprintf("%s %s %s/%s, which Space %s released", verb, object.kind, object.GetNamespace(), object.GetName(), space.Name),
		})
	}
	return entries
}
