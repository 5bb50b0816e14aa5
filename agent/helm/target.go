package helm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/kube"
	"helm.sh/helm/v3/pkg/release"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/cli-runtime/pkg/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/component/helmrecord"
)

const createNamespaceHint = "create the namespace, or set createNamespace: true"

// target is the namespace that the step installs into. The records of a release are in the Component's namespace in any case.
func (o *operation) target() string {
	return cmp.Or(o.parameters.TargetNamespace, o.request.Identity.Component.Namespace)
}

// ref identifies the release that Helm's client is working on.
func (o *operation) ref() releaseRef {
	return releaseRef{storage: o.request.Identity.Component.Namespace, target: o.kube.Namespace, name: o.parameters.Release}
}

// targetExists reads with the agent's permissions, because ServiceAccounts can rarely read namespaces.
func (o *operation) targetExists() (bool, error) {
	namespace := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Namespace"}}
	err := o.guard().Agent.Get(o.ctx, client.ObjectKey{Name: o.kube.Namespace}, namespace)
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("reading namespace %s: %w", o.kube.Namespace, err)
	}
	return err == nil, nil
}

// useTargetOf prepares the uninstall of a release from the namespace that it is in. If that is gone, so are the Component's permissions
// there, and the place for delete hooks. Neither may block the uninstall.
func (o *operation) useTargetOf(record *release.Release) error {
	if o.kube.Namespace = o.namespaceOfRecord(record); o.kube.Namespace == o.request.Identity.Component.Namespace {
		return nil
	}
	exists, err := o.targetExists()
	if err != nil {
		return err
	}
	o.isTargetGone = !exists
	return o.claimTakenOver(record)
}

// createTarget creates the target namespace if the step asks for that. As with Helm, it does not become a part of the release.
func (o *operation) createTarget() error {
	if !o.parameters.CreateNamespace {
		return nil
	}
	if exists, err := o.targetExists(); exists || err != nil {
		return err
	}
	clients, err := o.config.KubernetesClientSet()
	if err == nil {
		_, err = clients.CoreV1().Namespaces().Create(o.ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: o.target()}}, metav1.CreateOptions{})
	}
	if client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("creating namespace %s: %w", o.target(), err)
	}
	return nil
}

// explainMissingTarget adds advice to the API server's error, which Helm has turned into text.
func (o *operation) explainMissingTarget(err error) error {
	if missing := apierrors.NewNotFound(namespaceResource.GroupResource(), o.target()); strings.Contains(err.Error(), missing.Error()) {
		return fmt.Errorf("%w; %s", err, createNamespaceHint)
	}
	return err
}

// leaveFormerTarget uninstalls the release if it is in another namespace than the step's target, and returns the history that remains.
// Helm cannot move a release, and an upgrade would not run the install hooks in the new namespace.
func (o *operation) leaveFormerTarget(history []*release.Release) ([]*release.Release, error) {
	if len(history) == 0 {
		return nil, nil
	}
	last := history[len(history)-1]
	former := o.namespaceOfRecord(last)
	if former == o.target() {
		return history, nil
	}
	if err := o.checkOwner(last); err != nil {
		return nil, err
	}
	if install := o.parameters.Install; !o.ownedByComponent(last) || !o.parameters.Managed || install != nil && !*install {
		return nil, o.conflict("release %s is installed in namespace %s, not in %s: set targetNamespace: %[2]s, or uninstall it", o.name(), former, o.target())
	}
	if err := o.dryRunInstall(); err != nil {
		return nil, fmt.Errorf("release %s stays in namespace %s, because it cannot be installed in %s: %w", o.name(), former, o.target(), err)
	}
	return nil, o.uninstallOther(o.parameters.Release, true)
}

func (o *operation) namespaceOfRecord(record *release.Release) string {
	return cmp.Or(record.Namespace, o.request.Identity.Component.Namespace)
}

// dryRunInstall checks that an install would succeed, as far as possible while the release still runs elsewhere.
func (o *operation) dryRunInstall() error {
	if err := o.createTarget(); err != nil {
		return err
	}
	if err := o.upgradeCRDs(); err != nil {
		return err
	}
	chart, err := o.source.raw.Load() // a copy, because dependencies must be processed only once
	if err != nil {
		return err
	}
	install := o.newInstall()
	install.DryRun, install.DryRunOption = true, "server"
	record, err := install.Run(chart, o.values())
	if err == nil {
		err = o.completeRendering(record)
	}
	if err != nil {
		return err
	}
	manifest := record.Manifest
	for _, hook := range record.Hooks {
		if !o.parameters.DisableHooks && runsAt(release.HookPreInstall, release.HookPostInstall)(hook) {
			manifest += "\n---\n" + hook.Manifest
		}
	}
	objects, err := o.kube.buildStored(manifest)
	if err == nil {
		err = o.checkMayCreate(objects)
	}
	if err != nil {
		return err
	}
	exists, err := o.targetExists()
	isTarget := func(object *resource.Info) bool {
		return object.Mapping.Resource == namespaceResource && object.Name == o.target()
	}
	if err == nil && !exists && !slices.ContainsFunc(objects, isTarget) {
		return o.explainMissingTarget(apierrors.NewNotFound(namespaceResource.GroupResource(), o.target()))
	}
	return err
}

// checkMayCreate uses access reviews. A dry run would fail for objects that need others of the release, such as a Pod and its account.
func (o *operation) checkMayCreate(objects kube.ResourceList) error {
	clients, err := o.config.KubernetesClientSet()
	if err != nil {
		return err
	}
	reviewed := sets.New[schema.GroupResource]()
	for _, object := range objects {
		kind := object.Mapping.Resource.GroupResource()
		if keyOf(object).Namespace != o.target() || reviewed.Has(kind) {
			continue
		}
		reviewed.Insert(kind)
		review, err := clients.AuthorizationV1().SelfSubjectAccessReviews().Create(o.ctx, &authorizationv1.SelfSubjectAccessReview{
			Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &authorizationv1.ResourceAttributes{
				Namespace: o.target(), Verb: "create", Group: kind.Group, Resource: kind.Resource,
			}},
		}, metav1.CreateOptions{})
		if err != nil {
			return fmt.Errorf("checking the permission to create %s: %w", kind, err)
		}
		if !review.Status.Allowed {
			return apierrors.NewForbidden(kind, object.Name, fmt.Errorf("the Component may not create it in namespace %s: grant that", o.target()))
		}
	}
	return nil
}

// claim resolves ownership that is ambiguous to Helm, which identifies a release only by target namespace and name. An
// object may belong to another release with the same pair, or to this release under its former target.
func (o *operation) claim(live *resource.Info) error {
	ref, annotations := o.ref(), annotationsOf(live)
	isOurs, helmAccepts := releaseOf(contentOf(live)) == o.name(), ref.matchesForHelm(annotations)
	switch {
	case isOurs && (helmAccepts || o.parameters.TakeOver && ref.fitsLabels(contentOf(live))):
		return nil
	case isOurs:
		return o.relabel(live, ref.mark)
	case o.parameters.TakeOver && (helmAccepts || annotations[helmrecord.StorageAnnotation] != ""):
		return o.relabel(live, ref.markAdopted)
	case helmAccepts:
		return o.conflict("%s belongs to release %s, which has the same name and target namespace: choose another release name, or set takeOver: true",
			keyOf(live), releaseOf(contentOf(live)))
	}
	return nil
}

// claimTakenOver marks the objects of a foreign revision in another namespace, so that they can be pruned and
// uninstalled.
func (o *operation) claimTakenOver(record *release.Release) error {
	ref := o.ref()
	if o.ownedByComponent(record) || ref.storage == ref.target {
		return nil
	}
	objects, err := o.build(record)
	if err == nil {
		objects, err = o.getLive(objects)
	}
	if err != nil {
		return err
	}
	for _, live := range objects {
		if ref.matchesForHelm(annotationsOf(live)) && helmrecord.ReleaseOf(contentOf(live)).Namespace == ref.target {
			if err := o.relabel(live, ref.markAdopted); err != nil {
				return err
			}
		}
	}
	return nil
}

// markStorage completes the metadata that Helm has put on the objects of the release. Hooks and the crds directories have none.
func (c *kubeClient) markStorage(objects kube.ResourceList) {
	ref := c.operation.ref()
	for _, object := range objects {
		if ref.matchesForHelm(annotationsOf(object)) {
			ref.mark(contentOf(object))
		}
	}
}

// releaseRef identifies a release.
type releaseRef struct {
	// storage is the namespace of its records, and target the default namespace of its objects.
	storage, target string
	name            string
}

func (r releaseRef) String() string { return r.storage + "/" + r.name }

func (r releaseRef) matchesForHelm(annotations map[string]string) bool {
	return annotations[releaseNameAnnotation] == r.name && annotations[releaseNamespaceAnnotation] == r.target
}

// mark adds Helm's ownership metadata, plus the storage namespace if it differs from the target.
func (r releaseRef) mark(owned client.Object) {
	labels := withEntry(owned.GetLabels(), managedByLabel, "Helm")
	delete(labels, helmrecord.NameLabel)
	delete(labels, helmrecord.StorageLabel)
	owned.SetLabels(labels)
	annotations := withEntry(withEntry(owned.GetAnnotations(), releaseNameAnnotation, r.name), releaseNamespaceAnnotation, r.target)
	if delete(annotations, helmrecord.StorageAnnotation); r.storage != r.target {
		annotations[helmrecord.StorageAnnotation] = r.storage
	}
	owned.SetAnnotations(annotations)
}
