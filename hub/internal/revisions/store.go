package revisions

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const (
	// UIDLabel marks all ControllerRevisions of an Application.
	UIDLabel = "core.wheelwright.dev/application-uid"
	// NumberLabel marks those that hold an ApplicationRevision.
	NumberLabel = "core.wheelwright.dev/application-revision"
	// contentAnnotation has the hash of the ApplicationRevision.
	contentAnnotation = "core.wheelwright.dev/content-hash"
)

// Store writes the ControllerRevisions of Applications.
type Store struct {
	HubClient client.Client
	HubReader client.Reader // reads live
}

// Getter reads one object from the hub.
type Getter func(ctx context.Context, key client.ObjectKey, object client.Object) error

// List returns the stored revisions of an Application, oldest first.
func List(ctx context.Context, hubReader client.Reader, app *corev1alpha1.Application) ([]appsv1.ControllerRevision, error) {
	list := &appsv1.ControllerRevisionList{}
	err := hubReader.List(ctx, list, client.InNamespace(app.Namespace),
		client.MatchingLabels{UIDLabel: string(app.UID)}, client.HasLabels{NumberLabel})
	if err != nil {
		return nil, fmt.Errorf("listing the revisions of Application %s/%s: %w", app.Namespace, app.Name, err)
	}
	slices.SortFunc(list.Items, func(a, b appsv1.ControllerRevision) int { return cmp.Compare(a.Revision, b.Revision) })
	return list.Items, nil
}

// Decode returns the ApplicationRevision in a ControllerRevision.
func Decode(revision *appsv1.ControllerRevision) (*corev1alpha1.ApplicationRevision, error) {
	content := &corev1alpha1.ApplicationRevision{}
	if err := json.Unmarshal(revision.Data.Raw, content); err != nil {
		return nil, fmt.Errorf("decoding ControllerRevision %s/%s: %w", revision.Namespace, revision.Name, err)
	}
	return content, nil
}

// Get returns one revision of an Application, or nil if it is not stored.
func Get(ctx context.Context, get Getter, app *corev1alpha1.Application, number int64) (*corev1alpha1.ApplicationRevision, error) {
	revision := &appsv1.ControllerRevision{}
	key := types.NamespacedName{Namespace: app.Namespace, Name: revisionName(app, number)}
	err := get(ctx, key, revision)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading revision %d of Application %s/%s: %w", number, app.Namespace, app.Name, err)
	}
	return Decode(revision)
}

// Keep stores the content as the next revision of an Application, unless the latest one has it already, and returns its number.
func (s Store) Keep(ctx context.Context, app *corev1alpha1.Application, content *corev1alpha1.ApplicationRevision) (int64, error) {
	last := int64(0)
	if app.Status.Rollout != nil {
		last = app.Status.Rollout.Revision
		if app.Status.AcceptedGeneration == app.Generation {
			return last, nil
		}
	}
	raw, err := json.Marshal(content)
	if err != nil {
		return 0, fmt.Errorf("encoding the components of Application %s/%s: %w", app.Namespace, app.Name, err)
	}
	hash := fmt.Sprintf("%x", sha256.Sum256(raw))
	stored, err := List(ctx, s.HubClient, app)
	if err != nil {
		return 0, err
	}
	for _, revision := range stored {
		if revision.Revision >= last && revision.Annotations[contentAnnotation] == hash {
			return revision.Revision, nil
		}
		last = max(last, revision.Revision)
	}
	return last + 1, s.createRevision(ctx, app, last+1, raw, hash)
}

// revisionName includes a hash of the UID, so that a recreated Application does not collide with leftover revisions of
// its predecessor.
func revisionName(app *corev1alpha1.Application, number int64) string {
	uidHash := sha256.Sum256([]byte(app.UID))
	return fmt.Sprintf("%s-%x-%d", app.Name, uidHash[:5], number)
}

func (s Store) createRevision(ctx context.Context, app *corev1alpha1.Application, number int64, raw []byte, hash string) error {
	revision := &appsv1.ControllerRevision{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: app.Namespace, Name: revisionName(app, number),
			Labels:          map[string]string{UIDLabel: string(app.UID), NumberLabel: fmt.Sprint(number)},
			Annotations:     map[string]string{contentAnnotation: hash},
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(app, corev1alpha1.GroupVersion.WithKind("Application"))},
		},
		Data: runtime.RawExtension{Raw: raw}, Revision: number,
	}
	err := s.HubClient.Create(ctx, revision)
	if apierrors.IsAlreadyExists(err) {
		// The cache may lack a revision that an earlier reconcile created.
		err = s.HubReader.Get(ctx, client.ObjectKeyFromObject(revision), revision)
		if err == nil && revision.Annotations[contentAnnotation] != hash {
			err = apierrors.NewConflict(appsv1.Resource("controllerrevisions"), revision.Name, fmt.Errorf("it holds another revision"))
		}
	}
	if err != nil {
		return fmt.Errorf("storing revision %d of Application %s/%s: %w", number, app.Namespace, app.Name, err)
	}
	return nil
}

// Names returns what the used set of Prune must contain to keep a revision and its cluster values.
func Names(revision *appsv1.ControllerRevision) []string {
	return []string{revision.Name, valuesOf(revision.Labels[NumberLabel])}
}

// valuesOf returns the key that represents all cluster value records of a revision in Prune's used set.
func valuesOf(revision string) string { return "values of " + revision }

// Prune deletes the unused ControllerRevisions of an Application. Any that are not cached yet are deleted next time.
func (s Store) Prune(ctx context.Context, app *corev1alpha1.Application, used sets.Set[string]) error {
	list := &appsv1.ControllerRevisionList{}
	err := s.HubClient.List(ctx, list, client.InNamespace(app.Namespace), client.MatchingLabels{UIDLabel: string(app.UID)})
	if err != nil {
		return fmt.Errorf("listing the ControllerRevisions of Application %s/%s: %w", app.Namespace, app.Name, err)
	}
	for i := range list.Items {
		if used.Has(list.Items[i].Name) || used.Has(valuesOf(list.Items[i].Labels[ValuesLabel])) {
			continue
		}
		if err := s.HubClient.Delete(ctx, &list.Items[i]); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("deleting ControllerRevision %s: %w", list.Items[i].Name, err)
		}
	}
	return nil
}
