package signing

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/trust"
	"wheelwright.dev/wheelwright/dispatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/sign"
)

// maxNamed limits the names in a progress message.
const maxNamed = 3

// await polls until pending returns no names, and reports them as progress.
func (h Hub) await(ctx context.Context, title string, pending func(context.Context) ([]string, error)) error {
	poll := h.Poll
	if poll == 0 {
		poll = time.Second
	}
	update, done := h.Steps.Follow(title)
	var elapsed time.Duration
	// A list of a large hub's works takes seconds, and must leave the API server time for the hub's writes.
	err := wait.DelayFunc(func() time.Duration { return max(poll, 4*elapsed) }).Until(ctx, true, true, func(ctx context.Context) (bool, error) {
		start := time.Now()
		names, err := pending(ctx)
		if elapsed = time.Since(start); len(names) > 0 {
			update("waiting for " + abbreviate(names))
		}
		return len(names) == 0, err
	})
	done(err)
	return err
}

func abbreviate(names []string) string {
	slices.Sort(names)
	if more := len(names) - maxNamed; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxNamed], ", "), more)
	}
	return strings.Join(names, ", ")
}

// awaitTrust waits until every reachable cluster has the keys of ring, or newer ones.
func (h Hub) awaitTrust(ctx context.Context, title string, ring *sign.Ring, clusters *clusterSet) error {
	upToDate := map[string]bool{}
	return h.await(ctx, title, func(ctx context.Context) ([]string, error) {
		err := clusters.update(ctx, h.Client)
		if err != nil {
			return nil, err
		}
		var pending []string
		for cluster := range clusters.reachable {
			if !upToDate[cluster] {
				if upToDate[cluster], err = h.hasKeys(ctx, cluster, ring.Version); err != nil {
					return nil, err
				}
			}
			if !upToDate[cluster] {
				pending = append(pending, cluster)
			}
		}
		return pending, nil
	})
}

// awaitEpoch waits until the works of reachable clusters are signed in the current epoch. It skips works that are being
// deleted, which are not re-signed and can linger. Agents delete them based on the accepted statement, even if its key
// is dropped.
func (h Hub) awaitEpoch(ctx context.Context, title string, ring *sign.Ring, clusters *clusterSet) error {
	return h.await(ctx, title, func(ctx context.Context) ([]string, error) {
		works, err := h.works(ctx, ring.SigningEpoch())
		if len(works) == 0 || err != nil {
			return nil, err
		}
		if err := clusters.update(ctx, h.Client); err != nil {
			return nil, err
		}
		deleted, err := h.deletedOwners(ctx)
		if err != nil {
			return nil, err
		}
		var pending []string
		for i := range works {
			work := &works[i]
			if clusters.awaits(work) && work.DeletionTimestamp.IsZero() && !deleted[work.Labels[dispatch.OwnerUIDLabel]] {
				pending = append(pending, fmt.Sprintf("%s on %s", work.Annotations[dispatch.ObjectAnnotation], work.Namespace))
			}
		}
		return pending, nil
	})
}

// deletedOwners reports by UID which owners are terminating. Their works are deleted one at a time.
func (h Hub) deletedOwners(ctx context.Context) (map[string]bool, error) {
	deleted := map[string]bool{}
	for _, kind := range []schema.GroupVersionKind{
		corev1alpha1.GroupVersion.WithKind("ApplicationList"), valdv1.GroupVersion.WithKind("ValdOperatorReleaseList"),
	} {
		owners := &metav1.PartialObjectMetadataList{}
		owners.SetGroupVersionKind(kind)
		if err := h.Client.List(ctx, owners); err != nil {
			return nil, fmt.Errorf("listing the owners of works: %w", err)
		}
		for i := range owners.Items {
			deleted[string(owners.Items[i].UID)] = !owners.Items[i].DeletionTimestamp.IsZero()
		}
	}
	return deleted, nil
}

// works lists the signed works that are not in epoch. It omits queries, which are short-lived and signed each time.
func (h Hub) works(ctx context.Context, epoch string) ([]metav1.PartialObjectMetadata, error) {
	selector, err := labels.Parse(fmt.Sprintf("%s=%s,%s!=%s", dispatch.KindLabel, dispatch.KindObject, dispatch.SigningEpochLabel, epoch))
	if err != nil {
		return nil, fmt.Errorf("selecting signed works: %w", err)
	}
	found := &metav1.PartialObjectMetadataList{}
	found.SetGroupVersionKind(workv1.GroupVersion.WithKind("ManifestWorkList"))
	if err := h.Client.List(ctx, found, &client.ListOptions{LabelSelector: selector}); err != nil {
		return nil, fmt.Errorf("listing signed works: %w", err)
	}
	return slices.DeleteFunc(found.Items, func(work metav1.PartialObjectMetadata) bool {
		signed := dispatch.SigningEpochOf(&work)
		return signed == "" || signed == epoch
	}), nil
}

// hasKeys reports whether the addon has applied keys of at least that version on a cluster.
func (h Hub) hasKeys(ctx context.Context, cluster string, version int64) (bool, error) {
	works := &workv1.ManifestWorkList{}
	err := h.Client.List(ctx, works, client.InNamespace(cluster), client.MatchingLabels{addonv1alpha1.AddonLabelKey: dispatch.AddonName})
	if err != nil {
		return false, fmt.Errorf("listing the works of the addon on cluster %s: %w", cluster, err)
	}
	for i := range works.Items {
		work := &works.Items[i]
		applied := meta.FindStatusCondition(work.Status.Conditions, workv1.WorkApplied)
		if applied == nil || applied.Status != metav1.ConditionTrue || applied.ObservedGeneration != work.Generation {
			continue
		}
		for _, manifest := range work.Spec.Workload.Manifests {
			if keys := keysIn(manifest.Raw); keys != nil && keys.Version >= version {
				return true, nil
			}
		}
	}
	return false, nil
}

// keysIn returns the keys in the addon's ConfigMap, or nil for any other manifest.
func keysIn(manifest []byte) *sign.KeySet {
	config, envelope := &corev1.ConfigMap{}, &corev1alpha1.Envelope{}
	if json.Unmarshal(manifest, config) != nil || config.Kind != "ConfigMap" || config.Name != trust.DeliveredKeys {
		return nil
	}
	if json.Unmarshal([]byte(config.Data[trust.KeysEntry]), envelope) != nil {
		return nil
	}
	keys, err := sign.FirstKeySet(envelope)
	if err != nil {
		return nil
	}
	return keys
}
