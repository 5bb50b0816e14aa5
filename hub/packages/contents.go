package packages

import (
	"context"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/engine"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/platform/bytecache"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// maxResults bounds the results of functions that are stored with contents, in bytes.
const maxResults = 64 << 10

// hashLength is what remains of a 253-character name after the longest revision name (230) and a dot. Each character
// encodes 5 bits.
const hashLength = 22

// maxRecent bounds the contents that are kept in memory, in bytes.
const maxRecent = 8 << 20

// recentKey identifies files that never change. The name of a draft's contents is a hash, so it needs no revision. That of published
// contents can be used again after their revision is deleted.
type recentKey struct {
	client.ObjectKey
	revision types.UID
}

// contents keeps the files of packages in PackageRevisionResources. They are never in the manager's cache: there may be gigabytes of them.
type contents struct {
	hubClient client.Client
	hubReader client.Reader // reads live
	// recent has the drafts without chunks that were just stored, and the published contents that tasks have just read. It may be nil.
	recent *bytecache.Cache[recentKey, content.Files]

	mutex sync.Mutex
	// used records when contents were last stored, even if they already existed. A status is about to reference them.
	used map[client.ObjectKey]time.Time
}

// remember keeps a copy of files, since callers change them.
func (c *contents) remember(key recentKey, files content.Files) {
	if c.recent == nil {
		return
	}
	const overhead = 256 // of the entry, and of each file with its path
	c.recent.Add(key, maps.Clone(files), files.Size()+overhead*(len(files)+1))
}

// recall returns a copy of the files that were remembered.
func (c *contents) recall(key recentKey) (content.Files, bool) {
	if c.recent == nil {
		return nil, false
	}
	files, found := c.recent.Get(key)
	return maps.Clone(files), found
}

// store creates the chunks of the files, if they need any, and then their head.
func (c *contents) store(ctx context.Context, head *v1alpha1.PackageRevisionResources, files content.Files) error {
	objects, err := contentstore.Split(head, files)
	if err != nil {
		return err
	}
	for _, object := range objects {
		if err := c.create(ctx, object); err != nil && (object == head || !apierrors.IsAlreadyExists(err)) {
			return storeError(err, head.Name)
		}
	}
	return nil
}

// create creates an object and marks it as recently used.
func (c *contents) create(ctx context.Context, object *v1alpha1.PackageRevisionResources) error {
	c.mutex.Lock()
	if c.used == nil {
		c.used = map[client.ObjectKey]time.Time{}
	}
	c.used[client.ObjectKeyFromObject(object)] = time.Now()
	c.mutex.Unlock()
	return c.hubClient.Create(ctx, object, contentstore.Strict)
}

// forget drops the usage records before a time. By then, a status references their contents.
func (c *contents) forget(before time.Time) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	maps.DeleteFunc(c.used, func(_ client.ObjectKey, at time.Time) bool { return at.Before(before) })
}

// deleteUnneeded deletes unreferenced contents, unless they were recently used.
func (c *contents) deleteUnneeded(ctx context.Context, object *metav1.PartialObjectMetadata) error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if _, isUsed := c.used[client.ObjectKeyFromObject(object)]; isUsed {
		return nil
	}
	unneeded := &v1alpha1.PackageRevisionResources{ObjectMeta: metav1.ObjectMeta{Namespace: object.Namespace, Name: object.Name}}
	if err := c.hubClient.Delete(ctx, unneeded, client.Preconditions{UID: &object.UID}); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("deleting the contents %s/%s: %w", object.Namespace, object.Name, err)
	}
	return nil
}

// Get implements engine.Store.
func (c *contents) Get(ctx context.Context, namespace, name string) (content.Files, error) {
	key := client.ObjectKey{Namespace: namespace, Name: name}
	if files, isRecent := c.recall(recentKey{ObjectKey: key}); isRecent {
		return files, nil
	}
	found, err := contentstore.Read(ctx, c.hubReader, key)
	if errors.As(err, new(contentstore.CorruptError)) {
		return nil, err
	}
	return found.Files, task.Retriable(err)
}

// getPublished returns the files of a published revision. An order merges the same two into each of its Spaces.
func (c *contents) getPublished(ctx context.Context, revision *v1alpha1.PackageRevision) (content.Files, error) {
	key := recentKey{ObjectKey: client.ObjectKey{Namespace: revision.Namespace, Name: revision.Status.Resources}, revision: revision.UID}
	if files, isRecent := c.recall(key); isRecent {
		return files, nil
	}
	files, err := c.Get(ctx, key.Namespace, key.Name)
	if err == nil {
		c.remember(key, files)
	}
	return files, err
}

// Put implements engine.Store. The name hashes the revision's UID, so that leftovers of a deleted revision with the
// same name are not reused. Approvals reference the name, so the hash is as long as a name allows.
func (c *contents) Put(ctx context.Context, revision *v1alpha1.PackageRevision, files content.Files, status *v1alpha1.RenderStatus) (string, error) {
	hash := sha256.Sum256([]byte(string(revision.UID) + files.Hash()))
	object := newContents(revision, revision.Name+"."+strings.ToLower(base32.HexEncoding.EncodeToString(hash[:]))[:hashLength])
	if status != nil {
		object.Spec.RenderStatus = shorten(status, maxResults)
	}
	err := c.store(ctx, object, files)
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return "", err
	}
	if err == nil && object.Spec.Chunks == nil {
		c.remember(recentKey{ObjectKey: client.ObjectKeyFromObject(object)}, files)
	}
	return object.Name, nil
}

// PutPublished implements engine.Store. Creating the object is what claims the number.
func (c *contents) PutPublished(ctx context.Context, revision *v1alpha1.PackageRevision, files content.Files) (string, error) {
	object := newContents(revision, publishedName(revision))
	err := c.store(ctx, object, files)
	if apierrors.IsAlreadyExists(err) {
		found := &v1alpha1.PackageRevisionResources{}
		if err := c.hubReader.Get(ctx, client.ObjectKeyFromObject(object), found); err != nil {
			return "", task.Retriable(fmt.Errorf("reading the contents %s: %w", object.Name, err))
		}
		if !metav1.IsControlledBy(found, revision) {
			return "", engine.ErrNumberTaken
		}
		return object.Name, nil
	}
	if err != nil {
		return "", err
	}
	return object.Name, nil
}

// Delete implements engine.Store. It ignores contents that are already gone.
func (c *contents) Delete(ctx context.Context, namespace, name string) error {
	chunks, err := c.chunksOf(ctx, client.ObjectKey{Namespace: namespace, Name: name})
	if err != nil {
		return err
	}
	for _, objectName := range append([]string{name}, chunks...) { // the head first, so that contents that exist are complete
		old := &v1alpha1.PackageRevisionResources{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: objectName}}
		if err := client.IgnoreNotFound(c.hubClient.Delete(ctx, old)); err != nil {
			return fmt.Errorf("deleting the contents %s: %w", name, err)
		}
	}
	return nil
}

// chunksOf returns the names of the chunks of contents. Contents that do not exist have none.
func (c *contents) chunksOf(ctx context.Context, key client.ObjectKey) ([]string, error) {
	if _, isRecent := c.recall(recentKey{ObjectKey: key}); isRecent {
		return nil, nil
	}
	head := &v1alpha1.PackageRevisionResources{}
	if err := client.IgnoreNotFound(c.hubReader.Get(ctx, key, head)); err != nil {
		return nil, fmt.Errorf("reading the contents %s: %w", key.Name, err)
	}
	return contentstore.ChunkNames(head), nil
}

// publishedName returns <repository>.<package>.v<number>, or the same with a version in place of the number.
func publishedName(revision *v1alpha1.PackageRevision) string {
	label := strings.ToLower(strings.ReplaceAll(labelOf(revision), "+", "-"))
	return revision.Spec.Repository + "." + strings.ReplaceAll(revision.Spec.PackageName, "/", ".") + "." + label
}

func newContents(revision *v1alpha1.PackageRevision, name string) *v1alpha1.PackageRevisionResources {
	return &v1alpha1.PackageRevisionResources{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: revision.Namespace, Name: name,
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(revision, v1alpha1.GroupVersion.WithKind("PackageRevision"))},
		},
	}
}

// storeError wraps an error, and marks it retriable unless the contents themselves caused it.
func storeError(err error, name string) error {
	err = fmt.Errorf("storing the contents %s: %w", name, err)
	if apierrors.IsInvalid(err) || apierrors.IsRequestEntityTooLargeError(err) {
		return err
	}
	return task.Retriable(err)
}
