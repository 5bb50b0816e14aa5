package packages

import (
	"context"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/internal/history"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// source finds the packages that tasks name.
type source struct {
	hubClient client.Client
	contents  *contents
	git       *gitPackages
}

// Revision implements task.Source. The name is that of a PackageRevision, or <repository>.<package>.v<number or version>.
func (s *source) Revision(ctx context.Context, namespace string, reference v1alpha1.PackageRevisionRef) (*task.Package, error) {
	revision, err := s.find(ctx, namespace, reference)
	if err != nil {
		return nil, err
	}
	found := &task.Package{
		Revision: revision.Name, Repository: revision.Spec.Repository, Name: revision.Spec.PackageName, Lock: revision.Status.SelfLock,
		Published: revision.Status.Lifecycle == v1alpha1.Published || revision.Status.Lifecycle == v1alpha1.DeletionProposed,
		Number:    revision.Status.Revision, Upstream: revision.Status.Upstream,
	}
	if !found.Published {
		return found, nil
	}
	found.Taken = func(ctx context.Context) (task.Taken, error) {
		return history.Of(ctx, s.find, revision)
	}
	found.Files, err = s.contents.getPublished(ctx, revision)
	return found, err
}

func (s *source) find(ctx context.Context, namespace string, reference v1alpha1.PackageRevisionRef) (*v1alpha1.PackageRevision, error) {
	if strings.ContainsAny(reference.Name, "/:@") {
		return nil, fmt.Errorf("%q cannot be the name of a PackageRevision: name one of the hub, or clone from git as REPOSITORY.git/DIR@REF", reference.Name)
	}
	revision := &v1alpha1.PackageRevision{}
	err := s.hubClient.Get(ctx, client.ObjectKey{Namespace: namespace, Name: reference.Name}, revision)
	if apierrors.IsNotFound(err) {
		return s.byNumber(ctx, namespace, reference.Name)
	}
	return revision, err
}

// byNumber finds a published revision by the name of its contents.
func (s *source) byNumber(ctx context.Context, namespace, name string) (*v1alpha1.PackageRevision, error) {
	published := &metav1.PartialObjectMetadata{}
	published.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("PackageRevisionResources"))
	err := s.contents.hubReader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, published)
	owner := metav1.GetControllerOf(published)
	if apierrors.IsNotFound(err) || err == nil && owner == nil {
		return nil, task.Retriable(fmt.Errorf("%w %s", history.ErrNoRevision, name))
	}
	revision := &v1alpha1.PackageRevision{}
	if err == nil {
		err = s.hubClient.Get(ctx, client.ObjectKey{Namespace: namespace, Name: owner.Name}, revision)
	}
	if err != nil {
		return nil, task.Retriable(fmt.Errorf("finding the PackageRevision %s: %w", name, err))
	}
	return revision, nil
}

// Git implements task.Source.
func (s *source) Git(ctx context.Context, namespace string, reference v1alpha1.GitPackage) (*task.Package, error) {
	return s.git.Read(ctx, namespace, reference)
}
