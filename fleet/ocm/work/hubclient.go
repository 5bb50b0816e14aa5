package work

import (
	"context"
	"net/http"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/ocm/internal/mergepatch"
	"wheelwright.dev/wheelwright/shared/resourceversion"
)

const worksResource = "manifestworks"

// hubClient reads and patches the ManifestWorks of one cluster namespace.
type hubClient struct {
	rest      rest.Interface
	namespace string
	written   resourceversion.Latest[*manifestWork]
}

func newHubClient(config *rest.Config, httpClient *http.Client, namespace string) (*hubClient, error) {
	scheme := runtime.NewScheme()
	scheme.AddKnownTypeWithName(workv1.GroupVersion.WithKind("ManifestWork"), &manifestWork{})
	scheme.AddKnownTypeWithName(workv1.GroupVersion.WithKind("ManifestWorkList"), &manifestWorkList{})
	metav1.AddToGroupVersion(scheme, workv1.GroupVersion)

	config = rest.CopyConfig(config)
	config.APIPath = "/apis"
	config.GroupVersion = &schema.GroupVersion{Group: workv1.GroupVersion.Group, Version: workv1.GroupVersion.Version}
	config.NegotiatedSerializer = serializer.NewCodecFactory(scheme).WithoutConversion()
	client, err := rest.RESTClientForConfigAndClient(config, httpClient)
	if err != nil {
		return nil, err
	}
	return &hubClient{rest: client, namespace: namespace}, nil
}

// informer returns an informer for the works, indexed by their applied objects.
func (h *hubClient) informer() (cache.SharedIndexInformer, error) {
	source := cache.NewListWatchFromClient(h.rest, worksResource, h.namespace, fields.Everything())
	informer := cache.NewSharedIndexInformer(source, &manifestWork{}, 0, cache.Indexers{byObject: objectKeysOfWork})
	return informer, informer.SetTransform(withoutManagedFields)
}

// get reads a work from the API server.
func (h *hubClient) get(ctx context.Context, name string) (*manifestWork, error) {
	work := &manifestWork{}
	err := h.rest.Get().Namespace(h.namespace).Resource(worksResource).Name(name).Do(ctx).Into(work)
	return work, err
}

// patch sends a JSON merge patch and returns the updated work.
func (h *hubClient) patch(ctx context.Context, name string, patch []byte, subresources ...string) (*manifestWork, error) {
	work := &manifestWork{}
	err := h.rest.Patch(types.MergePatchType).Namespace(h.namespace).Resource(worksResource).
		Name(name).SubResource(subresources...).Body(patch).Do(ctx).Into(work)
	if err != nil {
		return nil, err
	}
	work.ManagedFields = nil // as in the cache
	if len(work.Finalizers) > 0 {
		h.written.Note(work) // a work without finalizers may already be deleted
	}
	return work, nil
}

// statusAttempts limits the attempts to write a status on conflict.
const statusAttempts = 5

// updateStatus writes the status returned by next if it changed. On conflict it rereads the work and retries, unless
// the UID or generation changed, which makes the caller's results stale.
func (h *hubClient) updateStatus(
	ctx context.Context, work *manifestWork, next func(current *manifestWork) workv1.ManifestWorkStatus,
) error {
	var conflict error
	for range statusAttempts {
		status := next(work)
		if equality.Semantic.DeepEqual(work.Status, status) {
			return nil
		}
		patch, err := mergepatch.Status(work, work.Status, status)
		if err != nil {
			return err
		}
		_, conflict = h.patch(ctx, work.Name, patch, "status")
		if !apierrors.IsConflict(conflict) {
			return client.IgnoreNotFound(conflict)
		}
		current, err := h.get(ctx, work.Name)
		if err != nil {
			return client.IgnoreNotFound(err)
		}
		if current.UID != work.UID || current.Generation != work.Generation {
			return conflict
		}
		work = current
	}
	return conflict
}

// workLister reads works from the informer's store, preferring the agent's last write if that is newer.
type workLister struct {
	store     cache.Store
	namespace string
	written   *resourceversion.Latest[*manifestWork]
}

// get returns the latest known version of a work, or nil. Callers must not modify it.
func (l workLister) get(name string) *manifestWork {
	item, found, err := l.store.GetByKey(l.namespace + "/" + name)
	if err != nil || !found {
		return nil
	}
	return l.written.Of(item.(*manifestWork))
}
