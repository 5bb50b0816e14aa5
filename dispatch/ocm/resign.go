package ocm

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
)

// Resign re-signs an owner's works from earlier signing epochs, using the object in each work. It is for owners that
// keep no copy of their deliveries. contentOf builds the content from that object. Anyone who can write works controls
// its input, so it must reject any object to which a signature would grant privileges.
func (p *Dispatcher) Resign(ctx context.Context, owner dispatch.Owner, contentOf func(*unstructured.Unstructured) (*dispatch.Content, error)) error {
	list := &workv1.ManifestWorkList{}
	if err := p.hubClient.List(ctx, list, client.MatchingFields{ownerIndex: owner.String()}, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("listing works of owner %s: %w", owner, err)
	}
	var failures []error
	for i := range list.Items {
		cached := &list.Items[i]
		if !p.needsSignature(owner, cached) || p.written.AheadOf(cached) {
			continue
		}
		if err := p.resign(ctx, owner, client.ObjectKeyFromObject(cached), contentOf); err != nil {
			failures = append(failures, fmt.Errorf("signing ManifestWork %s/%s again: %w", cached.Namespace, cached.Name, err))
		}
	}
	return errors.Join(failures...)
}

func (p *Dispatcher) needsSignature(owner dispatch.Owner, work *workv1.ManifestWork) bool {
	signed := dispatch.SigningEpochOf(work)
	return signed != "" && signed != p.epoch() && work.DeletionTimestamp.IsZero() && work.Labels[dispatch.OwnerUIDLabel] == string(owner.UID)
}

func (p *Dispatcher) resign(ctx context.Context, owner dispatch.Owner, key client.ObjectKey, contentOf func(*unstructured.Unstructured) (*dispatch.Content, error)) error {
	// A write could undo the orphaning of a disabled addon's works. An agent that is not installed is no obstacle: the signature that
	// contentOf may need is valid only until the rotation ends.
	if addon, err := p.addonOf(ctx, key.Namespace); err != nil || addon == nil || !addon.DeletionTimestamp.IsZero() {
		return err
	}
	work, err := getWork(ctx, p.hubReader, key) // the cache has no manifests
	if err != nil || work == nil || !p.needsSignature(owner, work) {
		return err
	}
	changed := errors.New("it is not as the hub wrote it: correct the spec of its owner, so that the hub writes it again")
	object := &unstructured.Unstructured{}
	if manifests := work.Spec.Workload.Manifests; len(manifests) == 0 || object.UnmarshalJSON(manifests[0].Raw) != nil {
		return changed
	}
	content, err := contentOf(object)
	if err != nil {
		return err
	}
	if !hasContent(work, content) {
		return changed
	}
	return p.write(ctx, dispatch.Delivery{Cluster: work.Namespace, Owner: owner, Content: content}, work)
}
