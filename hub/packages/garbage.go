package packages

import (
	"context"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

const (
	// collectAfter is the delay before the first collection, which lets the hub resume its predecessor's work. It is
	// also the minimum age of collected contents.
	collectAfter = 10 * time.Minute
	// collectEvery is the collection interval. Each object can hold a MiB.
	collectEvery = 30 * time.Minute
	// collectPage is how many contents are listed at a time.
	collectPage = 500
)

// collector deletes contents that no revision references. They are left behind by a hub that is killed between two
// writes, and by rejected or abandoned pushes.
type collector struct {
	*contents
	after, every time.Duration
}

// Start implements manager.Runnable. Only the leader runs it.
func (c *collector) Start(ctx context.Context) error {
	for wait := c.after; ; wait = c.every {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(wait):
		}
		if err := c.collect(ctx, time.Now().Add(-c.after)); err != nil && ctx.Err() == nil {
			ctrl.LoggerFrom(ctx).Error(err, "Cannot delete unused package contents")
		}
	}
}

// collect deletes the unreferenced contents that were created before a time.
func (c *collector) collect(ctx context.Context, before time.Time) error {
	c.forget(before)
	stored := &metav1.PartialObjectMetadataList{}
	stored.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("PackageRevisionResourcesList"))
	for {
		if err := c.hubReader.List(ctx, stored, client.Limit(collectPage), client.Continue(stored.Continue)); err != nil {
			return fmt.Errorf("listing contents: %w", err)
		}
		unneeded := slices.DeleteFunc(stored.Items, func(object metav1.PartialObjectMetadata) bool { return object.CreationTimestamp.After(before) })
		for _, revisions := range []client.Reader{c.hubClient, c.hubReader} { // the cache usually rules out all candidates; confirm the rest live
			if len(unneeded) == 0 {
				break
			}
			needed, err := neededBy(ctx, revisions)
			if err == nil {
				err = c.addChunks(ctx, needed, unneeded)
			}
			if err != nil {
				return err
			}
			unneeded = slices.DeleteFunc(unneeded, func(object metav1.PartialObjectMetadata) bool { return needed[client.ObjectKeyFromObject(&object)] })
		}
		for i := range unneeded {
			if err := c.deleteUnneeded(ctx, &unneeded[i]); err != nil {
				return err
			}
		}
		if stored.Continue == "" {
			return nil
		}
	}
}

// addChunks marks the chunks of needed contents as needed. It reads only the heads that the candidates belong to.
func (c *collector) addChunks(ctx context.Context, needed map[client.ObjectKey]bool, candidates []metav1.PartialObjectMetadata) error {
	read := map[client.ObjectKey]bool{}
	for i := range candidates {
		head := client.ObjectKey{Namespace: candidates[i].Namespace, Name: candidates[i].Annotations[contentstore.HeadAnnotation]}
		// Users write both the annotation and spec.resources. A name that cannot be requested must not stop the collection.
		if !needed[head] || read[head] || len(validation.IsDNS1123Subdomain(head.Name)) > 0 {
			continue
		}
		read[head] = true
		chunks, err := c.chunksOf(ctx, head)
		if err != nil {
			return err
		}
		for _, name := range chunks {
			needed[client.ObjectKey{Namespace: head.Namespace, Name: name}] = true
		}
	}
	return nil
}

// neededBy returns all contents that revisions name.
func neededBy(ctx context.Context, reader client.Reader) (map[client.ObjectKey]bool, error) {
	revisions := &v1alpha1.PackageRevisionList{}
	if err := reader.List(ctx, revisions, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("listing PackageRevisions: %w", err)
	}
	needed := map[client.ObjectKey]bool{}
	for i := range revisions.Items {
		revision := &revisions.Items[i]
		names := append(contentsOf(revision), revision.Spec.Resources)
		if revision.Status.Revision > 0 {
			names = append(names, publishedName(revision))
		}
		for _, name := range names {
			if name != revision.Status.Pushed || !isInput(revision, name) {
				needed[client.ObjectKey{Namespace: revision.Namespace, Name: name}] = true
			}
		}
	}
	return needed, nil
}
