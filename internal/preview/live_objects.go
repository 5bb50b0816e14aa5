package preview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
	"helm.sh/helm/v3/pkg/kube"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/lru"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentobject "wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/helmrecord"
	"wheelwright.dev/wheelwright/internal/component/ignore"
	"wheelwright.dev/wheelwright/internal/component/takeover"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
)

const (
	parallelRequests = 8
	cachedNamespaces = 256
)

// finding is the result for one object. The zero value means that the object exists neither before nor after the
// change.
type finding struct {
	// diff has no action if the object is unchanged.
	diff    Object
	exists  bool
	failure string
	// source describes the tool that still reconciles it.
	source string
	notes  []string
}

// compareLive adds the objects that differ, or may differ, from the live ones.
func (r *run) compareLive(ctx context.Context, c *liveComparison) error {
	for _, found := range c.records {
		maps.Copy(c.before, found.objects)
	}
	var rendered ignore.Fields
	for _, obj := range c.after {
		rendered = rendered.With(obj.Unstructured)
	}
	check := &liveCheck{run: r, liveComparison: c, sources: takeover.NewFinder(r.live.Client, r.live.Client.RESTMapper()), ignored: rendered}
	check.ignored.IsAutoscaled, check.autoscalers.cache = check.isAutoscaled, lru.New(cachedNamespaces)
	ids := sorted(slices.AppendSeq(slices.Collect(maps.Keys(c.before)), maps.Keys(c.after)))
	findings := make([]finding, len(ids))
	var group errgroup.Group
	group.SetLimit(parallelRequests)
	for i, id := range ids {
		group.Go(func() (err error) {
			if findings[i], err = check.compare(ctx, id); err != nil {
				err = fmt.Errorf("comparing %s with cluster %s: %w", agentobject.KeyOf(cmp.Or(c.after[id], c.before[id]).Unstructured), r.live.Cluster, err)
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	r.addFindings(c, findings)
	return nil
}

func (r *run) addFindings(c *liveComparison, findings []finding) {
	countBySource := map[string]int{}
	for _, found := range findings {
		switch {
		case found.failure != "":
			c.Errors = append(c.Errors, found.failure)
		case found.diff.Action != "":
			c.Objects = append(c.Objects, found.diff)
		case found.exists:
			r.unchanged++
		}
		if found.source != "" {
			countBySource[found.source]++
		}
		for _, note := range found.notes {
			r.report.notef("%s", note)
		}
	}
	for _, source := range slices.Sorted(maps.Keys(countBySource)) {
		r.report.notef("%s still reconciles %s, which the agent adopts once it is suspended", source, condition.Count(countBySource[source], "object"))
	}
	slices.SortStableFunc(c.Objects, func(a, b Object) int { return slices.Index(actions, a.Action) - slices.Index(actions, b.Action) })
}

// liveCheck compares single objects. It is safe for concurrent use.
type liveCheck struct {
	*run
	*liveComparison
	sources *takeover.Finder
	ignored ignore.Fields
	// autoscalers caches HorizontalPodAutoscalers by namespace.
	autoscalers memo[string, listedAutoscalers]
}

func (c *liveCheck) compare(ctx context.Context, id string) (finding, error) {
	desired := c.after[id]
	subject := cmp.Or(desired, c.before[id])
	if subject.readOnly {
		return finding{}, nil
	}
	live, err := c.readLive(ctx, subject)
	switch {
	case apierrors.IsForbidden(err):
		ref := reference(subject.GetAPIVersion(), subject.GetKind(), subject.GetNamespace(), subject.GetName())
		return finding{diff: describe(Unknown, "you may not read it", ref, ref)}, nil
	case err != nil:
		return finding{}, err
	case live == nil && desired == nil:
		return finding{}, nil
	case live == nil:
		action, note := decide(nil, desired)
		if desired.once || isJob(desired.Unstructured) {
			note = "unless the agent has created it before"
		}
		return finding{diff: describe(action, note, nil, desired)}, nil
	case desired == nil:
		return finding{diff: liveRemoval(subject, live)}, nil
	}
	found := finding{exists: true, failure: c.conflictOf(id, desired, live)}
	var active *takeover.ActiveError
	if err := c.sources.CheckReleased(ctx, live); errors.As(err, &active) {
		found.source = active.Source.String()
	} else if err != nil {
		found.notes = append(found.notes, "it is unknown whether other tools still reconcile the objects, because their own objects cannot be listed")
	}
	_, isOwned := agentobject.OwnerOf(live.GetLabels())
	// The objects of a nested Component are compared instead of its spec.
	if found.failure != "" || desired.once && (isOwned || desired.release != "") || cue.IsComponent(live) {
		return found, nil
	}
	return found, c.compareExisting(ctx, id, live, &found)
}

// conflictOf returns the reason why the agent would not adopt an existing object, or "".
func (c *liveCheck) conflictOf(id string, desired *object, live *unstructured.Unstructured) string {
	owner, isOwned := agentobject.OwnerOf(live.GetLabels())
	switch key := agentobject.KeyOf(live); {
	case c.before[id] != nil || desired.takesOver || desired.GetAnnotations()[corev1alpha1.OwnershipAnnotation] != "":
	case isOwned && (owner.Namespace != desired.owner.Namespace || owner.Name != desired.owner.Name):
		return fmt.Sprintf("%s belongs to Component %s/%s", key, owner.Namespace, owner.Name)
	case desired.release != "" && desired.chartVersion == "" && helmrecord.ReleaseOf(live).Name != desired.release:
		return fmt.Sprintf("%s exists, and is not part of release %s: set takeOver: true", key, desired.release)
	}
	return ""
}

// liveRemoval describes what happens to an object that is no longer rendered. The agent deletes only objects that it still owns.
func liveRemoval(previous *object, live *unstructured.Unstructured) Object {
	_, isOwned := agentobject.OwnerOf(live.GetLabels())
	if previous.release == "" && !isOwned || previous.release != "" && helmrecord.ReleaseOf(live).Name != previous.release {
		return Object{}
	}
	shown := &object{Unstructured: withoutBookkeeping(live), owner: previous.owner, retained: previous.retained}
	if previous.release != "" && live.GetAnnotations()[kube.ResourcePolicyAnno] == kube.KeepPolicy {
		shown.retained = "it has the annotation " + kube.ResourcePolicyAnno
	}
	hideUnknown(shown.Object, previous.Object)
	action, note := removalOf(shown)
	return describe(action, note, shown, nil)
}

// compareExisting sets the diff of an object that exists and is rendered.
func (c *liveCheck) compareExisting(ctx context.Context, id string, live *unstructured.Unstructured, found *finding) error {
	desired := c.after[id]
	change, err := c.changeOf(ctx, id, live)
	if err != nil {
		return err
	}
	note := ""
	predicted, err := change.dryRun(ctx, c.live.Client)
	switch {
	case err == nil:
	case isDryRunUnavailable(err):
		found.notes = append(found.notes, "some objects were compared without a dry run, which needs the permission to patch them: "+
			"their defaults may show as changes, and fields that kubectl or Helm wrote and that are not rendered may not show")
	case apierrors.IsInvalid(err) && (isJob(live) || change.desired.Policy.Recreate):
		note = "it is deleted and created again"
	case apierrors.IsInvalid(err), apierrors.IsForbidden(err), apierrors.IsBadRequest(err):
		found.failure = fmt.Sprintf("%s: the API server rejects it: %s", agentobject.KeyOf(live), rejectionOf(live, err))
		return nil
	default:
		return err
	}
	if err != nil {
		if predicted, err = change.estimate(); err != nil {
			return err
		}
		live, predicted = normalized(live), normalized(predicted)
	}
	before, after := &object{Unstructured: withoutBookkeeping(live)}, &object{Unstructured: withoutBookkeeping(predicted), unknown: desired.unknown}
	hideUnknown(before.Object, desired.Object)
	hideUnknown(after.Object, desired.Object)
	if action, _ := decide(before, after); action != "" {
		found.diff = describe(action, note, before, after)
	}
	return nil
}

// rejectionOf formats an API error. It omits the values of a Secret, which the message may quote.
func rejectionOf(live *unstructured.Unstructured, err error) string {
	var status apierrors.APIStatus
	if live.GetKind() != "Secret" || !errors.As(err, &status) {
		return err.Error()
	}
	parts := []string{string(status.Status().Reason)}
	if details := status.Status().Details; details != nil {
		for _, cause := range details.Causes {
			parts = append(parts, cause.Field)
		}
	}
	return strings.Join(parts, " ")
}

func isJob(obj *unstructured.Unstructured) bool {
	return obj.GroupVersionKind().GroupKind().String() == "Job.batch"
}

// readLive returns nil if an object does not exist.
func (r *run) readLive(ctx context.Context, obj *object) (*unstructured.Unstructured, error) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(obj.GroupVersionKind())
	err := r.live.Client.Get(ctx, client.ObjectKeyFromObject(obj), live)
	if meta.IsNoMatchError(err) { // the change may install its CRD
		return nil, nil
	}
	if err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return live, nil
}
