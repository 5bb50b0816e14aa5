package helm

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"helm.sh/helm/v3/pkg/action"
	"helm.sh/helm/v3/pkg/kube"
	"helm.sh/helm/v3/pkg/release"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/cli-runtime/pkg/resource"
	"k8s.io/utils/lru"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/internal/custody"
	"wheelwright.dev/wheelwright/agent/internal/inuse"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/component/retain"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const (
	// blockedRecheck is how soon a step that waits for another Component is tried again, if no intent changes.
	blockedRecheck = 30 * time.Second
	maxBlocked     = 1024
)

// UseBoard lets releases and their objects pass between Components. It must be called before the first action runs.
func (h *Helm) UseBoard(board *custody.Board) { h.board, h.blocked = board, lru.New(maxBlocked) }

// blockedError aborts an operation that waits for another Component. It is cached, because each attempt may download
// the chart.
type blockedError struct {
	message string
	// version is the Board's version at the start of the operation.
	version int64
	until   time.Time
}

func (e *blockedError) Error() string { return e.message }

// advanceUnblocked calls advance, unless its last attempt was blocked and nothing has changed since.
func (h *Helm) advanceUnblocked(planned operation, deploys bool, advance func(version int64) (workflow.Outcome, error)) (workflow.Outcome, error) {
	if h.board == nil {
		return advance(0)
	}
	owner, step := planned.owner(), planned.request.Identity.Hash()
	remembered, _ := h.blocked.Get(step)
	blocked, _ := remembered.(*blockedError)
	if blocked == nil || blocked.version != h.board.Version(owner.Namespace) || time.Now().After(blocked.until) {
		h.blocked.Remove(step)
		h.board.Update(owner, func(intent *custody.Intent) {
			if name := planned.parameters.Release; deploys && intent.Releases[name] == nil {
				intent.Releases, intent.Fetching = planned.withRelease(intent.Releases, nil), !intent.Seen || intent.Fetching
			}
		})
		outcome, err := advance(h.board.Version(owner.Namespace))
		if err != nil || outcome.Done {
			h.board.Update(owner, func(intent *custody.Intent) { intent.Fetching = false })
		}
		if !errors.As(err, &blocked) {
			return outcome, err
		}
		h.blocked.Add(step, blocked)
	}
	recheck := blockedRecheck
	if !h.board.Await(owner, blocked.version) {
		recheck = time.Millisecond
	}
	return workflow.Outcome{Progress: workflow.Progress{Message: blocked.message, RecheckAfter: recheck}}, nil
}

func (o *operation) block(format string, args ...any) error {
	return &blockedError{message: fmt.Sprintf(format, args...), version: o.version, until: time.Now().Add(blockedRecheck)}
}

func (o *operation) owner() object.Owner {
	component := o.request.Identity.Component
	return object.Owner{Namespace: component.Namespace, Name: component.Name, UID: component.UID}
}

func (o *operation) guard() *custody.Guard {
	guard := &custody.Guard{Board: o.helm.board, Owner: o.owner(), Agent: o.request.Client, Actor: o.request.Client, ByHelm: true}
	if o.helm.monitor != nil {
		guard.Agent = o.helm.monitor.agent.Client
	}
	return guard
}

// withRelease returns a copy of releases with the objects of this operation's release. A managed release replaces all
// others.
func (o *operation) withRelease(releases map[string]sets.Set[object.Key], objects sets.Set[object.Key]) map[string]sets.Set[object.Key] {
	next := map[string]sets.Set[object.Key]{}
	if !o.parameters.Managed {
		maps.Copy(next, releases)
	}
	next[o.parameters.Release] = objects
	return next
}

// announce publishes the release's desired objects on the board.
func (o *operation) announce(objects kube.ResourceList) {
	keys := keysOf(objects)
	o.helm.board.Update(o.owner(), func(intent *custody.Intent) {
		intent.Releases, intent.Fetching = o.withRelease(intent.Releases, keys), false
	})
}

func keysOf(objects kube.ResourceList) sets.Set[object.Key] {
	keys := sets.New[object.Key]()
	for _, info := range objects {
		keys.Insert(keyOf(info))
	}
	return keys
}

func keyOf(info *resource.Info) object.Key {
	kind := info.Mapping.GroupVersionKind
	key := object.Key{Group: kind.Group, Kind: kind.Kind, Name: info.Name}
	if info.Mapping.Scope.Name() == "namespace" {
		key.Namespace = info.Namespace
	}
	return key
}

// inherit adopts the records of a release that another Component has handed over. The latest record is updated last,
// because it determines the owner.
func (o *operation) inherit(history []*release.Release) error {
	if len(history) == 0 || o.helm.board == nil || o.ownedByComponent(history[len(history)-1]) {
		return nil
	}
	last := history[len(history)-1]
	former := object.Owner{
		Namespace: o.owner().Namespace, Name: last.Labels[corev1alpha1.ComponentNameLabel], UID: types.UID(last.Labels[corev1alpha1.ComponentUIDLabel]),
	}
	if former.UID == "" {
		return nil
	}
	switch state := o.helm.board.ReleaseOwnerOf(o.ctx, o.owner(), former); {
	case state.Leaves && state.SameIdentity:
	case o.parameters.TakeOver, !state.Exists, !state.Awaitable:
		return nil // checkOwner decides
	case state.Leaves:
		o.announce(nil) // the chart is not rendered before the release is gone, and its owner must not wait for that
		return o.block("release %s belongs to Component %s, which has another identity: confirm its deletion, or set takeOver: true", o.name(), former.Name)
	default:
		o.helm.board.Update(o.owner(), func(intent *custody.Intent) { intent.Fetching = false })
		return o.block("release %s belongs to Component %s: remove that, choose another release name, or set takeOver: true", o.name(), former.Name)
	}
	for _, record := range history {
		if record.Labels[corev1alpha1.ComponentUIDLabel] != string(former.UID) {
			continue
		}
		record.Labels[corev1alpha1.ComponentUIDLabel], record.Labels[corev1alpha1.ComponentNameLabel] = string(o.owner().UID), o.owner().Name
		if err := o.config.Releases.Update(record); err != nil {
			return fmt.Errorf("adopting revision %d of release %s from Component %s: %w", record.Version, o.name(), former.Name, err)
		}
	}
	return nil
}

// checkNotInherited keeps a release from being uninstalled before its successor has adopted it.
func (o *operation) checkNotInherited() error {
	if successor := o.helm.board.AwaitsRelease(o.ctx, o.owner(), o.parameters.Release); successor != "" {
		return o.block("release %s waits to be adopted by Component %s", o.name(), successor)
	}
	return nil
}

// adopter is Helm's post-renderer. It runs between rendering and Helm's check of ownership.
type adopter struct {
	*operation
	// last is the revision to build on, or nil.
	last *release.Release
	// install is nil in an upgrade.
	install *action.Install
}

// Run patches the objects of the new revision, announces them, and adopts those that other Components have released.
func (a adopter) Run(manifest *bytes.Buffer) (_ *bytes.Buffer, err error) {
	if a.rendered, err = a.patchManifest(manifest.String()); err != nil {
		return nil, err
	}
	manifest = bytes.NewBufferString(a.rendered)
	objects, err := a.build(&release.Release{Manifest: a.rendered})
	if err != nil {
		return manifest, nil // Helm reports it
	}
	a.announce(objects)
	added := a.withoutDeployed(objects)
	if !a.parameters.TakeOver { // Helm checks the ownership of added objects only
		objects = added
	}
	existing, err := a.getLive(cloneAll(objects))
	if err != nil {
		return nil, err
	}
	if err := a.prepareAdoption(existing, added); err != nil {
		return nil, err
	}
	isAdded := keysOf(added).Has
	for _, live := range existing {
		if a.helm.board != nil && isAdded(keyOf(live)) {
			err = a.adoptObject(live)
		}
		if err == nil {
			err = a.claim(live)
		}
		if err != nil {
			return nil, err
		}
	}
	if a.last != nil {
		err = a.claimTakenOver(a.last)
	}
	if err != nil || a.helm.board == nil {
		return manifest, err
	}
	return manifest, a.freeNodePorts(added)
}

// withoutDeployed returns the objects that the last revision does not have, or all of them if it is not deployed.
func (a adopter) withoutDeployed(objects kube.ResourceList) kube.ResourceList {
	if a.last == nil || a.last.Info.Status != release.StatusDeployed {
		return objects
	}
	before, err := a.build(a.last)
	if err != nil {
		return objects
	}
	deployed := keysOf(before)
	return objects.Filter(func(object *resource.Info) bool { return !deployed.Has(keyOf(object)) })
}

func (a adopter) freeNodePorts(objects kube.ResourceList) error {
	for _, info := range objects {
		if !custody.NeedsNodePorts(contentOf(info)) {
			continue
		}
		_, err := a.guard().FreeNodePorts(a.ctx, contentOf(info))
		if wait := (*custody.WaitError)(nil); errors.As(err, &wait) {
			return a.block("%s cannot be created: %s", keyOf(info), wait.Why)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (a adopter) adoptObject(info *resource.Info) error {
	live, key, board := contentOf(info), keyOf(info), a.helm.board
	_, isTracked := object.OwnerOf(live.GetLabels())
	if !isTracked && releaseOf(live) == a.name() {
		return nil
	}
	former, owned := board.OwnerOf(a.ctx, a.owner(), live)
	if !owned {
		return nil // Helm decides, by takeOver
	}
	state := board.ReleaseOwnerOf(a.ctx, a.owner(), former)
	switch {
	case !state.Exists, former == a.owner() && !isTracked:
		return nil
	case former == a.owner(), board.MayAdopt(a.ctx, a.owner(), former, key, live):
	case a.parameters.TakeOver, !state.Awaitable:
		return nil
	default:
		return a.block("%s belongs to Component %s: remove it there, rename it, or set takeOver: true", key, former.Name)
	}
	return a.relabel(info, func(adopted client.Object) {
		labels := adopted.GetLabels()
		for _, label := range []string{corev1alpha1.ComponentUIDLabel, corev1alpha1.ComponentNameLabel,
			corev1alpha1.ComponentNamespaceLabel, corev1alpha1.OutputLabel, corev1alpha1.StepLabel} {
			delete(labels, label)
		}
		adopted.SetLabels(labels)
		a.ref().mark(adopted)
	})
}

// relabel changes the metadata of an object, unless it has changed since it was read.
func (o *operation) relabel(info *resource.Info, change func(client.Object)) error {
	changed := contentOf(info).DeepCopy()
	change(changed)
	patch := client.MergeFromWithOptions(contentOf(info), client.MergeFromWithOptimisticLock{})
	if err := o.request.Client.Patch(o.ctx, changed, patch); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("changing the owner of %s: %w", keyOf(info), err)
	}
	info.Object = changed
	return nil
}

// spared are the objects that one operation did not let Helm delete, with the reason. The decision stands for the whole operation,
// because Helm waits for what it believes it has deleted.
type spared struct {
	mutex   sync.Mutex
	objects map[object.Key]sparedObject
}

type sparedObject struct {
	info   *resource.Info
	cause  error
	isHook bool
}

// deletable returns the objects that exist, still belong to the release and may be deleted now. Every deletion by Helm
// passes through it.
func (o *operation) deletable(objects kube.ResourceList) (kube.ResourceList, error) {
	live, err := o.getLive(cloneAll(objects))
	if err != nil {
		return nil, err
	}
	guard := o.guard()
	guard.Going, guard.Alone = keysOf(live.Filter(isPrunable)), o.isNamespaceTerminating()
	o.spared.mutex.Lock()
	defer o.spared.mutex.Unlock()
	var deletable kube.ResourceList
	hooks := keysOf(objects.Filter(isHook))
	for _, info := range live {
		_, isTracked := object.OwnerOf(contentOf(info).GetLabels())
		owner := releaseOf(contentOf(info))
		if _, isSpared := o.spared.objects[keyOf(info)]; isSpared || isTracked || owner != "" && owner != o.name() {
			continue
		}
		switch cause := o.checkDeletion(guard, info, hooks.Has(keyOf(info))); {
		case cause == nil:
			deletable.Append(info)
		case errors.As(cause, new(*custody.WaitError)), errors.As(cause, new(*custody.RetainedError)):
			o.spared.objects[keyOf(info)] = sparedObject{info, cause, hooks.Has(keyOf(info))}
		case client.IgnoreNotFound(cause) != nil:
			return nil, fmt.Errorf("checking whether %s may be deleted: %w", keyOf(info), cause)
		}
	}
	return deletable, nil
}

func (o *operation) checkDeletion(guard *custody.Guard, info *resource.Info, isHook bool) error {
	key := keyOf(info)
	switch isData := key.Group == "" && (key.Kind == "PersistentVolumeClaim" || key.Kind == "PersistentVolume" || key.Kind == "Namespace"); {
	case isData && o.renamed:
		return &custody.RetainedError{Why: "(its release was replaced by one with another name or namespace)"}
	case isCRD(info) && o.protectsCRDs():
		return &custody.RetainedError{Why: "(the CRDs of a chart are never deleted)"}
	case annotationsOf(info)[corev1alpha1.GCStrategyAnnotation] == corev1alpha1.GCRetain:
		return &custody.RetainedError{Why: "(it has the annotation " + corev1alpha1.GCStrategyAnnotation + ": retain)"}
	case isHook: // it is about to be created again, so no successor is waited for
		return guard.CheckCascade(o.ctx, key, contentOf(info))
	case retain.Is(contentOf(info)):
		return &custody.RetainedError{Why: "(it has " + retain.Why(contentOf(info)) + ")"}
	}
	if err := guard.Check(o.ctx, key, contentOf(info), false); err != nil || contentOf(info).GetDeletionTimestamp() != nil {
		return err
	}
	return o.users.Check(o.ctx, key)
}

// spareUsed protects objects that pods still use from deletion, until stop is called. The Component's tracker prunes
// them later.
func (o *operation) spareUsed(current kube.ResourceList) (stop func()) {
	if guard := o.guard(); o.helm.board != nil {
		manifests := contentsOf(current)
		for i, info := range current {
			if manifests[i].GetNamespace() == "" {
				manifests[i] = manifests[i].DeepCopy()
				manifests[i].SetNamespace(info.Namespace)
			}
		}
		o.users = inuse.NewFinder(manifests, guard.Agent, guard.Actor)
	}
	return func() { o.users = nil }
}

func (o *operation) isNamespaceTerminating() bool {
	namespace := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Namespace"}}
	return o.helm.board.Leaves(o.ctx, o.owner()) &&
		o.guard().Agent.Get(o.ctx, client.ObjectKey{Name: o.owner().Namespace}, namespace) == nil && namespace.DeletionTimestamp != nil
}

func (o *operation) isSpared(info *resource.Info) bool {
	o.spared.mutex.Lock()
	defer o.spared.mutex.Unlock()
	_, isSpared := o.spared.objects[keyOf(info)]
	return isSpared
}

// handOverSpared reports the retained objects, and moves the other spared objects to the Component's tracker for later
// pruning. It skips the objects in except.
func (o *operation) handOverSpared(except kube.ResourceList) error {
	if o.helm.board == nil {
		return nil
	}
	o.spared.mutex.Lock()
	defer o.spared.mutex.Unlock()
	kept := keysOf(except)
	for key, entry := range o.spared.objects {
		if kept.Has(key) || entry.isHook {
			continue
		}
		// The objects of a CRD may have been deleted since.
		if retained := (*custody.RetainedError)(nil); errors.As(entry.cause, &retained) && (!isCRD(entry.info) || o.protectsCRDs()) {
			o.helm.board.Report(o.owner(), key, retained)
			continue
		}
		live, err := o.getLive(kube.ResourceList{entry.info})
		if err != nil {
			return err
		}
		if _, isTracked := object.OwnerOf(contentOf(entry.info).GetLabels()); len(live) == 0 || isTracked || releaseOf(contentOf(entry.info)) != o.name() {
			continue
		}
		err = o.relabel(entry.info, func(deferred client.Object) {
			deferred.SetLabels(withEntry(withEntry(withEntry(deferred.GetLabels(), corev1alpha1.ComponentUIDLabel, string(o.owner().UID)),
				corev1alpha1.ComponentNameLabel, o.owner().Name), corev1alpha1.ComponentNamespaceLabel, o.owner().Namespace))
		})
		if err != nil {
			return err
		}
		o.helm.board.Defer(o.owner(), object.Tracked(contentOf(entry.info)))
	}
	return nil
}
