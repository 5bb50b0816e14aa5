package helm

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/internal/drift"
	"wheelwright.dev/wheelwright/internal/component/helmrecord"
	"wheelwright.dev/wheelwright/internal/platform/metrics"
)

// operationRecheck is the requeue delay for an object that a Helm operation is changing.
const operationRecheck = time.Second

// repairHistory counts the consecutive repairs of an object.
type repairHistory struct {
	drift.Backoff
	// field is the JSON pointer of the field that was restored last, or "" if the object was recreated.
	field string
}

// contested returns the result of an object during the backoff. It is unhealthy even if it matches, because it will not stay so.
func contested(member *monitoredObject) (objectResult, bool) {
	remaining := member.repairs.Remaining(time.Now())
	switch {
	case remaining <= 0:
		return objectResult{}, false
	case member.repairs.field == "":
		return unhealthy(member, remaining, "is deleted repeatedly: stop the client that deletes it, or disable it in the chart's values"), true
	}
	return unhealthy(member, remaining, "drifts repeatedly at %s: stop the client that changes it, or add the field to ignoreFields", member.repairs.field), true
}

// repair restores an object from the manifest, and returns its health afterwards. live is nil if the object is missing.
func (c *releaseCheck) repair(ctx context.Context, member *monitoredObject, live *unstructured.Unstructured) (objectResult, error) {
	if result, waits := contested(member); waits {
		return result, nil
	}
	if live != nil && !isPatchable(live) {
		return c.assessLive(ctx, member, live)
	}
	restored, field, err := c.plan(ctx, member, live)
	if err != nil {
		return objectResult{}, fmt.Errorf("restoring it: %w", err)
	}
	if restored == nil {
		return c.assessLive(ctx, member, live)
	}
	if result, isHeld, err := c.heldByTool(ctx, member, live, restored); isHeld || err != nil {
		return result, err
	}
	if unchanged, err := c.recordsUnchanged(); !unchanged || err != nil {
		return unhealthy(member, operationRecheck, "is being changed by a Helm operation"), err
	}
	if live == nil {
		err = c.subject.Actor.Client.Create(ctx, restored, client.FieldOwner(FieldManager))
	} else {
		err = c.patch(ctx, live, restored)
	}
	if err != nil {
		return objectResult{}, fmt.Errorf("restoring it: %w", err)
	}
	metrics.DriftCorrections.Inc()
	member.repaired = true
	member.repairs = repairHistory{Backoff: member.repairs.Next(time.Now()), field: field}
	if result, waits := contested(member); waits {
		return result, nil
	}
	return c.assessLive(ctx, member, restored)
}

// isPatchable is false for objects that are only recreated: Pods are immutable, and a CRD may be newer than the manifest.
func isPatchable(live *unstructured.Unstructured) bool {
	switch live.GroupVersionKind().GroupKind().String() {
	case "Pod", crdKind.GroupKind().String():
		return false
	}
	return live.GetDeletionTimestamp() == nil
}

// plan returns the object to write and the first field that has drifted. The object is nil if there is no drift.
func (c *releaseCheck) plan(ctx context.Context, member *monitoredObject, live *unstructured.Unstructured) (*unstructured.Unstructured, string, error) {
	desired := &unstructured.Unstructured{}
	if err := desired.UnmarshalJSON(member.manifest); err != nil || desired.GetAPIVersion() != member.stub.GetAPIVersion() {
		return nil, "", err // a manifest of a version that is no longer served cannot be compared
	}
	desired.SetNamespace(member.stub.GetNamespace())
	desired.SetResourceVersion("")
	if live == nil {
		return desired, "", nil
	}
	if helmrecord.IsLabeled(live) {
		desired = c.release.ref.withMarksOf(live, desired)
	}
	drift.DropAggregatedRules(desired)
	desired = member.ignored.Preserve(drift.KeepForeign(desired, live, drift.EntriesOf(desired)), live)
	restored := drift.Restore(desired, live)
	if drift.Equivalent(restored, live) {
		return nil, "", nil
	}
	// Defaults, pruning and admission webhooks may explain the difference. A dry run decides, once per generation.
	patch, err := client.MergeFrom(live).Data(restored)
	if err != nil {
		return nil, "", err
	}
	id := shortHash(fmt.Append(patch, live.GetUID(), live.GetGeneration(), live.GetLabels(), live.GetAnnotations()))
	if live.GetGeneration() > 0 && id == member.noopPatch {
		return nil, "", nil
	}
	predicted := restored.DeepCopy()
	err = c.patch(ctx, live, predicted, client.DryRunAll)
	if apierrors.IsInvalid(err) && desired.Object["spec"] != nil {
		// An added field can exclude a restored one, as valueFrom excludes value.
		restored.Object["spec"] = desired.Object["spec"]
		predicted = restored.DeepCopy()
		err = c.patch(ctx, live, predicted, client.DryRunAll)
	}
	if err != nil {
		return nil, "", err
	}
	field := drift.Field(predicted, live)
	if field == "" {
		member.noopPatch = id
		return nil, "", nil
	}
	return restored, field, nil
}

// patch replaces restored with the API server's response.
func (c *releaseCheck) patch(ctx context.Context, live, restored *unstructured.Unstructured, options ...client.PatchOption) error {
	patch := client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{})
	return c.subject.Actor.Client.Patch(ctx, restored, patch, append(options, client.FieldOwner(FieldManager))...)
}
