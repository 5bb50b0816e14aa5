package work

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	workclient "open-cluster-management.io/api/client/work/clientset/versioned/typed/work/v1"
	worklister "open-cluster-management.io/api/client/work/listers/work/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/ocm/internal/mergepatch"
)

// recordClient manages the AppliedManifestWorks (records) on the spoke.
type recordClient struct {
	client  workclient.AppliedManifestWorkInterface
	lister  worklister.AppliedManifestWorkLister
	hubHash string
	agentID string
}

// nameFor returns the record name for a work on this agent's hub.
func (c *recordClient) nameFor(work string) string { return c.hubHash + "-" + work }

// workOf returns the work name for a record, or "" if the record belongs to another hub.
func (c *recordClient) workOf(record string) string {
	work, ok := strings.CutPrefix(record, c.hubHash+"-")
	if !ok {
		return ""
	}
	return work
}

// find returns the record of a work. A cache miss is confirmed with a live read, since the record may have just been
// created.
func (c *recordClient) find(ctx context.Context, work string) (*workv1.AppliedManifestWork, error) {
	record, err := c.lister.Get(c.nameFor(work))
	if apierrors.IsNotFound(err) {
		return c.client.Get(ctx, c.nameFor(work), metav1.GetOptions{})
	}
	return record, err
}

// ensure creates or updates the record of a work. The work's labels are copied on creation only.
func (c *recordClient) ensure(ctx context.Context, work *manifestWork) (*workv1.AppliedManifestWork, error) {
	want := workv1.AppliedManifestWorkSpec{HubHash: c.hubHash, AgentID: c.agentID, ManifestWorkName: work.Name}
	record, err := c.lister.Get(c.nameFor(work.Name))
	if apierrors.IsNotFound(err) {
		record, err = c.create(ctx, work, want)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot record work %s on the spoke: %w", work.Name, err)
	}
	if record.Spec == want {
		return record, nil
	}
	patch, err := mergepatch.Spec(record, want)
	if err != nil {
		return nil, err
	}
	return c.client.Patch(ctx, record.Name, types.MergePatchType, patch, metav1.PatchOptions{})
}

func (c *recordClient) create(ctx context.Context, work *manifestWork, spec workv1.AppliedManifestWorkSpec) (*workv1.AppliedManifestWork, error) {
	record, err := c.client.Create(ctx, &workv1.AppliedManifestWork{
		ObjectMeta: metav1.ObjectMeta{
			Name:       c.nameFor(work.Name),
			Labels:     work.Labels,
			Finalizers: []string{workv1.AppliedManifestWorkFinalizer},
		},
		Spec: spec,
	}, metav1.CreateOptions{})
	if apierrors.IsAlreadyExists(err) {
		return c.client.Get(ctx, c.nameFor(work.Name), metav1.GetOptions{})
	}
	return record, err
}

// setApplied updates status.appliedResources.
func (c *recordClient) setApplied(ctx context.Context, record *workv1.AppliedManifestWork, resources []workv1.AppliedManifestResourceMeta) error {
	status := *record.Status.DeepCopy()
	status.AppliedResources = resources
	return c.setStatus(ctx, record, status)
}

// setEvictionStart records when the work was found missing. A nil start cancels the eviction.
func (c *recordClient) setEvictionStart(ctx context.Context, record *workv1.AppliedManifestWork, start *metav1.Time) error {
	status := *record.Status.DeepCopy()
	status.EvictionStartTime = start
	return c.setStatus(ctx, record, status)
}

func (c *recordClient) setStatus(ctx context.Context, record *workv1.AppliedManifestWork, status workv1.AppliedManifestWorkStatus) error {
	if equality.Semantic.DeepEqual(record.Status, status) {
		return nil
	}
	patch, err := mergepatch.Status(record, record.Status, status)
	if err != nil {
		return err
	}
	_, err = c.client.Patch(ctx, record.Name, types.MergePatchType, patch, metav1.PatchOptions{}, "status")
	return err
}

// delete deletes the record. Its finalizer keeps it until its objects are gone.
func (c *recordClient) delete(ctx context.Context, record *workv1.AppliedManifestWork) error {
	return client.IgnoreNotFound(c.client.Delete(ctx, record.Name, metav1.DeleteOptions{}))
}

func (c *recordClient) removeFinalizer(ctx context.Context, record *workv1.AppliedManifestWork) error {
	remaining := slices.DeleteFunc(slices.Clone(record.Finalizers), func(finalizer string) bool {
		return finalizer == workv1.AppliedManifestWorkFinalizer
	})
	patch, err := mergepatch.Metadata(record, "finalizers", remaining)
	if err != nil {
		return err
	}
	_, err = c.client.Patch(ctx, record.Name, types.MergePatchType, patch, metav1.PatchOptions{})
	return client.IgnoreNotFound(err)
}
