// Package contentstore maps the files of a package to PackageRevisionResources and back. Start with Split and Read.
//
// Contents that are too large for one object consist of a head, which revisions name, and chunks. The head is created last, so contents
// that exist are complete.
package contentstore

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/bytecache"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

const (
	// HeadAnnotation on a chunk names its head.
	HeadAnnotation = "package.wheelwright.dev/chunk-of"
	// formatAnnotation is missing on contents that were stored before packages could deliver JSON, Lists, kustomizations and charts.
	formatAnnotation = "package.wheelwright.dev/format"
	// placeholder is the archive of a head. Without one, older clients would see an empty package.
	placeholder = "These contents are stored in chunks. Upgrade wheel to read them."
)

// Strict is the option to create contents with. Without it, an outdated CRD would silently drop the list of chunks.
const Strict = client.FieldValidation(metav1.FieldValidationStrict)

// archives saves compressing the same files for the draft and again for the published revision.
var archives = bytecache.New[string, []byte](8 << 20)

// Contents are the stored files of a package.
type Contents struct {
	Files content.Files
	// Legacy is set if an older hub stored them. They must be delivered as that hub did.
	Legacy bool
	// Unordered is set by the caller if an older hub released them, without sync waves and hooks.
	Unordered bool
}

// CorruptError reports stored contents that cannot be decoded. Retrying does not help.
type CorruptError struct{ error }

// Split stores the files in head, which must have a name, and in chunks if necessary. It returns the objects to create, in order.
func Split(head *v1alpha1.PackageRevisionResources, files content.Files) ([]*v1alpha1.PackageRevisionResources, error) {
	hash := files.Hash()
	archive, cached := archives.Get(hash)
	if !cached {
		var err error
		if archive, err = content.Archive(files); err != nil {
			return nil, err
		}
		archives.Add(hash, archive, cap(archive))
	}
	metav1.SetMetaDataAnnotation(&head.ObjectMeta, formatAnnotation, "2")
	if len(archive) <= content.MaxArchive {
		head.Spec.Archive = bytes.Clone(archive)
		return []*v1alpha1.PackageRevisionResources{head}, nil
	}
	head.Spec.Archive, head.Spec.Chunks = []byte(placeholder), &v1alpha1.ArchiveChunks{}
	if len(head.OwnerReferences) > 0 {
		head.Spec.Chunks.ID = string(head.OwnerReferences[0].UID)
	}
	var objects []*v1alpha1.PackageRevisionResources
	for data := range slices.Chunk(archive, content.MaxArchive) {
		head.Spec.Chunks.Digests = append(head.Spec.Chunks.Digests, digest(data))
		objects = append(objects, &v1alpha1.PackageRevisionResources{
			ObjectMeta: metav1.ObjectMeta{
				Namespace: head.Namespace, Name: chunkName(head, len(objects)), OwnerReferences: slices.Clone(head.OwnerReferences),
				Annotations: map[string]string{HeadAnnotation: head.Name},
			},
			Spec: v1alpha1.PackageRevisionResourcesSpec{Archive: bytes.Clone(data)},
		})
	}
	return append(objects, head), nil
}

// Read returns stored contents. The reader should not be a cache.
func Read(ctx context.Context, reader client.Reader, key client.ObjectKey) (Contents, error) {
	head := &v1alpha1.PackageRevisionResources{}
	if err := reader.Get(ctx, key, head); err != nil {
		return Contents{}, fmt.Errorf("reading the contents %s: %w", key.Name, err)
	}
	if head.Spec.Chunks != nil {
		archive := []byte{}
		for i, name := range ChunkNames(head) {
			chunk := &v1alpha1.PackageRevisionResources{}
			if err := reader.Get(ctx, client.ObjectKey{Namespace: key.Namespace, Name: name}, chunk); err != nil {
				return Contents{}, fmt.Errorf("reading chunk %d of the contents %s: %w", i+1, key.Name, err)
			}
			if digest(chunk.Spec.Archive) != head.Spec.Chunks.Digests[i] {
				return Contents{}, CorruptError{fmt.Errorf("chunk %d of the contents %s does not match its digest: push the files again", i+1, key.Name)}
			}
			archive = append(archive, chunk.Spec.Archive...)
		}
		head.Spec.Archive, head.Spec.Chunks = archive, nil
	}
	files, err := content.Of(head)
	if err != nil {
		return Contents{}, CorruptError{err}
	}
	return Contents{Files: files, Legacy: head.Annotations[formatAnnotation] == ""}, nil
}

// ChunkNames returns the names of the chunks of a head, in order.
func ChunkNames(head *v1alpha1.PackageRevisionResources) (names []string) {
	if head.Spec.Chunks != nil {
		for i := range head.Spec.Chunks.Digests {
			names = append(names, chunkName(head, i))
		}
	}
	return names
}

// chunkName depends on the name of the head, so that no head can make the hub read or delete the chunks of another.
func chunkName(head *v1alpha1.PackageRevisionResources, index int) string {
	prefix := "chunk." // only the hub may write names with a dot
	if v1alpha1.IsPushed(head.Name) {
		prefix = v1alpha1.PushPrefix
	}
	return prefix + digest(fmt.Appendf(nil, "%s/%s/%d/%s", head.Name, head.Spec.Chunks.ID, index, head.Spec.Chunks.Digests[index]))
}

func digest(data []byte) string { return fmt.Sprintf("%x", sha256.Sum256(data)) }
