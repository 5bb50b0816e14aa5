package preview

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"helm.sh/helm/v3/pkg/release"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/helm/reader"
	"wheelwright.dev/wheelwright/internal/component/helmrecord"
	"wheelwright.dev/wheelwright/internal/component/takeover"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// releaseHistory indicates whether a Component's Helm releases have records. Without a live cluster, it is inferred
// from the lifecycle change.
type releaseHistory int

const (
	byChange releaseHistory = iota
	withRecords
	withoutRecords
)

// releaseKey is the namespace of a Component, and the name of one of its releases.
type releaseKey client.ObjectKey

// record is the revision of a Helm release that an upgrade would start from.
type record struct {
	// component is the name of the Component that deployed it, or "".
	component string
	// objects holds the release manifest, keyed like rendering.objects.
	objects map[string]*object
}

// findRecord looks up a release record as the agent does, and returns nil if there is none. Problems that would block
// the agent are added to c.
func (r *run) findRecord(ctx context.Context, c *liveComparison, owner *instance, rendered *rendering, name string) (*record, error) {
	secret, err := r.latestRecord(ctx, owner.Namespace, name)
	if secret == nil && err == nil {
		secret, err = r.recordElsewhere(ctx, rendered, name)
	}
	if apierrors.IsForbidden(err) {
		c.Unknown = append(c.Unknown, fmt.Sprintf("release %s: you may not read its records, so its hooks, and the fields and objects that it drops, are unknown", name))
		return &record{component: owner.Name}, nil
	}
	if secret == nil || err != nil {
		return nil, err
	}
	stored, err := reader.Workers{Processes: r.evaluator}.Release(ctx, owner.Namespace+"/"+owner.Name, secret.Data["release"], true)
	if err != nil {
		return nil, fmt.Errorf("reading Secret %s/%s: %w", secret.Namespace, secret.Name, err)
	}
	found, target := &record{component: secret.Labels[corev1alpha1.ComponentNameLabel]}, cmp.Or(stored.Namespace, secret.Namespace)
	switch {
	case found.component == "" && !rendered.takesOver:
		c.Errors = append(c.Errors, fmt.Sprintf("release %s/%s was not installed by Wheelwright: set takeOver: true", secret.Namespace, name))
	case found.component == "" && target != rendered.targets[name]:
		c.Errors = append(c.Errors, fmt.Sprintf("release %s/%s is installed in namespace %s, not in %s: set targetNamespace: %[3]s", secret.Namespace, name, target, rendered.targets[name]))
	}
	if stored.Status == release.StatusUninstalled || target != rendered.targets[name] {
		return nil, nil
	}
	manifest := &rendering{objects: map[string]*object{}}
	for _, document := range stored.Objects {
		objects, err := decodeObjects(document)
		if err != nil {
			return nil, fmt.Errorf("the record %s/%s has an object without a valid kind", secret.Namespace, secret.Name) // the error would quote it
		}
		for _, obj := range objects {
			planned := helm.PlannedRelease{Name: name, ProtectsCRDs: rendered.releases[name]}
			r.addIn(target, manifest, owner, newReleased(obj, planned, reader.Preview{}, reader.Document{Template: secret.Name}))
		}
	}
	found.objects = manifest.objects
	return found, nil
}

// recordElsewhere follows the ownership metadata of an existing object to a record in Flux's storage namespace, or in the target namespace.
func (r *run) recordElsewhere(ctx context.Context, rendered *rendering, name string) (*corev1.Secret, error) {
	target := rendered.targets[name]
	for _, id := range slices.Sorted(maps.Keys(rendered.objects)) {
		if rendered.objects[id].release != name {
			continue
		}
		live, err := r.readLive(ctx, rendered.objects[id])
		if err != nil && !apierrors.IsForbidden(err) {
			return nil, err
		}
		if live == nil || helmrecord.ReleaseOf(live) != (client.ObjectKey{Namespace: target, Name: name}) {
			continue
		}
		storage, err := takeover.NewFinder(r.live.Client, r.live.Client.RESTMapper()).StorageNamespace(ctx, live)
		if err != nil && storage == "" {
			return nil, err
		}
		for _, namespace := range slices.Compact([]string{cmp.Or(storage, target), target}) {
			if secret, err := r.latestRecord(ctx, namespace, name); err != nil || secret != nil && secret.Labels[corev1alpha1.ComponentUIDLabel] == "" {
				return secret, err
			}
		}
		break
	}
	return nil, nil
}

// latestRecord returns the deployed revision of a release, or else its last one, or nil.
func (r *run) latestRecord(ctx context.Context, namespace, name string) (*corev1.Secret, error) {
	secrets := &corev1.SecretList{}
	if err := r.live.Client.List(ctx, secrets, client.InNamespace(namespace), client.MatchingLabels{"owner": "helm", "name": name}); err != nil {
		return nil, fmt.Errorf("listing the records of release %s/%s: %w", namespace, name, err)
	}
	if len(secrets.Items) == 0 {
		return nil, nil
	}
	deployed := slices.DeleteFunc(slices.Clone(secrets.Items), func(secret corev1.Secret) bool { return secret.Labels["status"] != string(release.StatusDeployed) })
	if len(deployed) > 0 {
		secrets.Items = deployed
	}
	revision := func(secret corev1.Secret) int {
		number, _ := strconv.Atoi(secret.Labels["version"]) // 0 sorts before all revisions that Helm wrote
		return number
	}
	latest := slices.MaxFunc(secrets.Items, func(a, b corev1.Secret) int { return revision(a) - revision(b) })
	return &latest, nil
}
