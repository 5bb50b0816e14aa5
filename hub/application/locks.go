package application

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/definition"
)

// ApplicationUIDLabel marks the ControllerRevisions of an Application: those that hold its former revisions, and those that hold the
// definitions which they have locked.
const ApplicationUIDLabel = "core.wheelwright.dev/application-uid"

// locks are the definitions that the components of an Application use.
type locks struct {
	components []corev1alpha1.DefinitionLock
	traits     []corev1alpha1.DefinitionLock
	steps      []corev1alpha1.DefinitionLock
	// healthRules are the hub's health rules, which are locked like a definition.
	healthRules []corev1alpha1.DefinitionLock
}

func (l locks) all() []corev1alpha1.DefinitionLock {
	return slices.Concat(l.components, l.traits, l.steps, l.healthRules)
}

// of are the locks that are for one component.
func (l locks) of(component string) locks {
	others := func(lock corev1alpha1.DefinitionLock) bool { return !slices.Contains(lock.Components, component) }
	return locks{
		components:  slices.DeleteFunc(slices.Clone(l.components), others),
		traits:      slices.DeleteFunc(slices.Clone(l.traits), others),
		steps:       slices.DeleteFunc(slices.Clone(l.steps), others),
		healthRules: slices.DeleteFunc(slices.Clone(l.healthRules), others),
	}
}

// without are the locks but for these components.
func (l locks) without(components []string) locks {
	keep := func(all []corev1alpha1.DefinitionLock) []corev1alpha1.DefinitionLock {
		var kept []corev1alpha1.DefinitionLock
		for _, lock := range all {
			lock.Components = slices.DeleteFunc(slices.Clone(lock.Components), func(name string) bool { return slices.Contains(components, name) })
			kept = append(kept, lock)
		}
		return kept
	}
	return locks{keep(l.components), keep(l.traits), keep(l.steps), keep(l.healthRules)}
}

// lockDefinitions keeps the content of each definition in a ControllerRevision that the Application owns, before anything
// is dispatched with it, and returns the locks for the status.
func (r *Reconciler) lockDefinitions(ctx context.Context, app *corev1alpha1.Application, found map[string]definitions) (locks, error) {
	made, own := locks{}, own(app)
	for _, component := range app.Spec.Components {
		of := found[component.Name]
		for _, typ := range slices.Sorted(maps.Keys(of.components)) {
			made.components = withLock(made.components, newLock(typ, of.components[typ], of.components[typ].Hash()), component.Name)
		}
		for _, typ := range slices.Sorted(maps.Keys(of.traits)) {
			made.traits = withLock(made.traits, newLock(typ, of.traits[typ].Definition, of.traits[typ].Hash()), component.Name)
		}
		for _, typ := range slices.Sorted(maps.Keys(of.steps)) {
			made.steps = withLock(made.steps, newLock(typ, of.steps[typ], of.steps[typ].Hash()), component.Name)
		}
		if len(of.healthRules) > 0 {
			made.healthRules = withLock(made.healthRules, healthRulesLock(of.healthRules), component.Name)
		}
	}
	for i := range made.components {
		lock := &made.components[i]
		_, lock.Own = own.components[lock.Name]
		if err := r.keep(ctx, app, lock, found[lock.Components[0]].components[lock.Type].Snapshot()); err != nil {
			return locks{}, err
		}
	}
	for i := range made.traits {
		lock := &made.traits[i]
		_, lock.Own = own.traits[lock.Name]
		if err := r.keep(ctx, app, lock, found[lock.Components[0]].traits[lock.Type].Snapshot(lock.Type)); err != nil {
			return locks{}, err
		}
	}
	for i := range made.steps {
		lock := &made.steps[i]
		if err := r.keep(ctx, app, lock, found[lock.Components[0]].steps[lock.Type].Snapshot()); err != nil {
			return locks{}, err
		}
	}
	for i := range made.healthRules {
		lock := &made.healthRules[i]
		if err := r.keep(ctx, app, lock, healthRulesSnapshot{found[lock.Components[0]].healthRules}); err != nil {
			return locks{}, err
		}
	}
	return made, nil
}

func newLock(typ string, d definition.Definition, hash string) corev1alpha1.DefinitionLock {
	return corev1alpha1.DefinitionLock{Type: typ, Name: d.Name, APIVersion: d.APIVersion, Version: d.Version, Hash: hash}
}

// withLock adds a component to the lock of a definition.
func withLock(all []corev1alpha1.DefinitionLock, lock corev1alpha1.DefinitionLock, component string) []corev1alpha1.DefinitionLock {
	for i := range all {
		if all[i].Type == lock.Type && all[i].Hash == lock.Hash {
			all[i].Components = append(all[i].Components, component)
			return all
		}
	}
	lock.Components = []string{component}
	return append(all, lock)
}

// keep stores the content that lock is about, unless it is held already, and names it in lock. It is named by owner and
// content, so that making it twice makes it once.
func (r *Reconciler) keep(ctx context.Context, app *corev1alpha1.Application, lock *corev1alpha1.DefinitionLock, snapshot any) error {
	raw, err := json.Marshal(snapshot)
	if err != nil {
		return fmt.Errorf("encoding definition %s: %w", lock.Type, err)
	}
	sum := sha256.Sum256(append([]byte(app.UID), raw...))
	lock.RevisionName = app.Name + "-" + hex.EncodeToString(sum[:10])
	held := func(before corev1alpha1.DefinitionLock) bool { return before.RevisionName == lock.RevisionName }
	if slices.ContainsFunc(locksOf(app.Status).all(), held) {
		return nil
	}
	revision := &appsv1.ControllerRevision{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: app.Namespace, Name: lock.RevisionName,
			Labels: map[string]string{ApplicationUIDLabel: string(app.UID)},
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(
				app, corev1alpha1.GroupVersion.WithKind("Application"))},
		},
		Data: runtime.RawExtension{Raw: raw}, Revision: app.Generation,
	}
	if err := r.hubClient.Create(ctx, revision); err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("keeping the content of definition %s: %w", lock.Type, err)
	}
	return nil
}

// readLocked decodes the content that a lock keeps into snapshot.
func (r reader) readLocked(ctx context.Context, namespace string, lock *corev1alpha1.DefinitionLock, snapshot any) (*problem, error) {
	revision := &appsv1.ControllerRevision{}
	key := types.NamespacedName{Namespace: namespace, Name: lock.RevisionName}
	err := r.get(ctx, key, revision)
	if apierrors.IsNotFound(err) {
		return &problem{condition.ReasonDefinitionNotFound, fmt.Sprintf(
			"the locked content of %s is missing (ControllerRevision %s): change spec.refreshTime to use the current definition",
			lock.Type, lock.RevisionName)}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading ControllerRevision %s: %w", key, err)
	}
	if err := json.Unmarshal(revision.Data.Raw, snapshot); err != nil {
		return nil, fmt.Errorf("decoding ControllerRevision %s: %w", key, err)
	}
	return nil, nil
}

func locksOf(status corev1alpha1.ApplicationStatus) locks {
	return locks{components: status.DefinitionLocks, traits: status.TraitLocks, steps: status.StepLocks, healthRules: status.HealthRuleLocks}
}

func locksOfRevision(revision *corev1alpha1.ApplicationRevision) locks {
	return locks{components: revision.DefinitionLocks, traits: revision.TraitLocks, steps: revision.StepLocks, healthRules: revision.HealthRuleLocks}
}

func findLock(locks []corev1alpha1.DefinitionLock, typ string) *corev1alpha1.DefinitionLock {
	for i := range locks {
		if locks[i].Type == typ {
			return &locks[i]
		}
	}
	return nil
}
