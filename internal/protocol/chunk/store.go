package chunk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/keymutex"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// ApplicationLabel marks a ControllerRevision that holds a chunk, with the name of its Application.
const ApplicationLabel = "core.wheelwright.dev/chunk-of"

// ErrMissing is returned if an Application refers to a chunk that is not stored for it.
var ErrMissing = errors.New("it is not stored for this Application")

// Store keeps chunks on the hub. A chunk is found by the namespace and name of its Application, so a reference cannot reach the
// content of another one.
type Store struct {
	HubClient client.Writer
	// HubReader reads live: chunks are too large for the manager's cache.
	HubReader client.Reader
}

// revisionData is the data of a ControllerRevision.
type revisionData struct {
	Chunk []byte `json:"chunk"`
}

func storedName(app, digest string) string { return app + ".chunk-" + ID(digest) }

// locks are per process, which is enough because only the leader writes.
var locks = keymutex.NewHashed(64)

// Lock blocks Collect in a namespace. Take it before Put, and release it once the Application refers to the chunks.
func Lock(namespace string) (unlock func()) {
	locks.LockKey(namespace)
	return func() { _ = locks.UnlockKey(namespace) } // it never fails
}

// Put stores the chunks that the Application does not have yet, with additional labels.
func (s Store) Put(ctx context.Context, app types.NamespacedName, chunks []Chunk, labelSet labels.Set) error {
	present, err := s.names(ctx, app)
	if err != nil {
		return err
	}
	group := errgroup.Group{}
	group.SetLimit(ParallelWrites)
	for _, chunk := range chunks {
		name := storedName(app.Name, chunk.Digest)
		if present.Has(name) {
			continue
		}
		present.Insert(name)
		group.Go(func() error {
			data, err := json.Marshal(revisionData{chunk.Compressed})
			if err != nil {
				return err
			}
			return s.HubClient.Create(ctx, &appsv1.ControllerRevision{
				ObjectMeta: metav1.ObjectMeta{Namespace: app.Namespace, Name: name, Labels: labels.Merge(labelSet, labels.Set{ApplicationLabel: app.Name})},
				Data:       runtime.RawExtension{Raw: data},
			})
		})
	}
	if err := group.Wait(); err != nil {
		return fmt.Errorf("storing the content of Application %s: %w", app, err)
	}
	return nil
}

// Get reads and verifies a chunk. The error wraps ErrMissing if there is none.
func (s Store) Get(ctx context.Context, app types.NamespacedName, digest string) (Chunk, error) {
	key, revision := types.NamespacedName{Namespace: app.Namespace, Name: storedName(app.Name, digest)}, &appsv1.ControllerRevision{}
	err := s.HubReader.Get(ctx, key, revision)
	if apierrors.IsNotFound(err) {
		err = ErrMissing
	}
	if err != nil {
		return Chunk{}, fmt.Errorf("reading chunk %s: %w", ID(digest), err)
	}
	var data revisionData
	err = json.Unmarshal(revision.Data.Raw, &data)
	found := Chunk{digest, data.Chunk}
	if err == nil {
		_, err = found.Open()
	}
	if err != nil {
		return Chunk{}, fmt.Errorf("the chunk in ControllerRevision %s is damaged (%w): delete it, so that its Space stores it again", key, err)
	}
	return found, nil
}

// Missing returns the digests whose chunks are not stored for the Application.
func (s Store) Missing(ctx context.Context, app types.NamespacedName, digests []string) ([]string, error) {
	// A consistent list waits up to 100 ms for the API server's watch cache. Most charts have one chunk, which a get finds immediately.
	if len(digests) == 1 {
		revision := &metav1.PartialObjectMetadata{}
		revision.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind("ControllerRevision"))
		err := s.HubReader.Get(ctx, types.NamespacedName{Namespace: app.Namespace, Name: storedName(app.Name, digests[0])}, revision)
		if err == nil && revision.Labels[ApplicationLabel] == app.Name {
			return nil, nil
		}
	}
	present, err := s.names(ctx, app)
	return slices.DeleteFunc(slices.Clone(digests), func(digest string) bool { return present.Has(storedName(app.Name, digest)) }), err
}

// Collect deletes the chunks of an Application whose digests are not in use. It calls inUse under Lock, and only if there are chunks.
func (s Store) Collect(ctx context.Context, app types.NamespacedName, inUse func() ([]string, error)) error {
	unused, err := s.names(ctx, app)
	if err != nil || len(unused) == 0 {
		return err
	}
	defer Lock(app.Namespace)()
	digests, err := inUse()
	if err != nil {
		return err
	}
	for _, digest := range digests {
		unused.Delete(storedName(app.Name, digest))
	}
	for name := range unused {
		revision := &appsv1.ControllerRevision{ObjectMeta: metav1.ObjectMeta{Namespace: app.Namespace, Name: name}}
		if err := s.HubClient.Delete(ctx, revision); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("deleting an unused chunk of Application %s: %w", app, err)
		}
	}
	return nil
}

// Applications returns the Applications of a namespace for which chunks were stored with these labels. They may not exist.
func (s Store) Applications(ctx context.Context, namespace string, labelSet labels.Set) (sets.Set[string], error) {
	found, err := s.list(ctx, namespace, labelSet)
	names := sets.New[string]()
	for i := range found {
		names.Insert(found[i].Labels[ApplicationLabel])
	}
	return names.Delete(""), err
}

func (s Store) names(ctx context.Context, app types.NamespacedName) (sets.Set[string], error) {
	found, err := s.list(ctx, app.Namespace, labels.Set{ApplicationLabel: app.Name})
	names := sets.New[string]()
	for i := range found {
		names.Insert(found[i].Name)
	}
	return names, err
}

func (s Store) list(ctx context.Context, namespace string, labelSet labels.Set) ([]metav1.PartialObjectMetadata, error) {
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind("ControllerRevisionList"))
	if err := s.HubReader.List(ctx, list, client.InNamespace(namespace), client.MatchingLabels(labelSet)); err != nil {
		return nil, fmt.Errorf("listing the chunks in namespace %s: %w", namespace, err)
	}
	return list.Items, nil
}
