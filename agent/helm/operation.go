package helm

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"helm.sh/helm/v3/pkg/action"
	"helm.sh/helm/v3/pkg/kube"
	"helm.sh/helm/v3/pkg/release"
	"helm.sh/helm/v3/pkg/releaseutil"
	"helm.sh/helm/v3/pkg/storage/driver"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/agent/internal/inuse"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/component/chartpatch"
	"wheelwright.dev/wheelwright/internal/component/helmrecord"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const (
	// cancelGrace is how long Helm may take to return after a cancellation. It can no longer reach the cluster by then.
	cancelGrace = 5 * time.Second
	// cleanupLimit bounds the cleanup after a canceled operation.
	cleanupLimit = 10 * time.Second
	// preparationLimit is the time for what Helm's timeout does not cover: downloading the chart, waiting for a worker, and rendering.
	preparationLimit = downloadLimit + time.Minute
)

// operation is one run of one action.
type operation struct {
	ctx        context.Context
	helm       *Helm
	request    workflow.Request
	parameters *parameters
	config     *action.Configuration
	kube       *kubeClient
	// signed stores the release records. It is nil for a ServiceAccount, whose records need no signature.
	signed  *signedSecrets
	journal *journal
	trace   *trace
	reads   *sharedReads
	// source is the chart that is deployed. It is nil until it is fetched.
	source *fetchedChart
	// failed is the last revision, if it failed and its changes are to be reverted.
	failed *release.Release
	// renamed is set while a release is uninstalled because one with another name or target namespace replaces it.
	renamed bool
	// version is the Board's version at the start of the operation.
	version int64
	spared  *spared
	// adopted are the existing objects that the revision takes over, and withManagers those of them with another tool's field manager.
	adopted, withManagers sets.Set[object.Key]
	// users is set while the leftovers of earlier revisions are deleted.
	users *inuse.Finder
	// stored are the manifests of the existing revisions, and rendered is that of the new one.
	stored   []string
	rendered string
	// patched is set from the rendering of a revision until its hooks are patched too.
	patched *chartpatch.Result
	// isTargetGone is set if the release that is uninstalled has lost its target namespace.
	isTargetGone bool
	// testDeadline is set while tests run.
	testDeadline time.Time
	// uninstalling is set while Helm uninstalls the release. It then reads only stored objects, and creates only hooks.
	uninstalling bool
	// deleteError is why the latest deletion failed.
	deleteError error
}

// bind returns a copy of the operation whose Helm clients are canceled with ctx.
func (o operation) bind(ctx context.Context) (*operation, error) {
	o.reads = &sharedReads{}
	config, secrets, err := newConfiguration(ctx, o.reads.wrap(o.trace.observe(o.request.Config)), o.request.Identity.Component.Namespace, o.journal.log)
	if err != nil {
		return nil, err
	}
	o.ctx, o.config, o.spared = ctx, config, &spared{objects: map[object.Key]sparedObject{}}
	o.kube = &kubeClient{Client: config.KubeClient.(*kube.Client), operation: &o}
	o.kube.Namespace, config.KubeClient = o.target(), o.kube
	o.openRecords(secrets)
	return &o, nil
}

// run calls do in a goroutine, since Helm does not support contexts. After a cancellation, Helm's requests fail.
func (o *operation) run(do func(*operation) (map[string]any, error)) (map[string]any, error) {
	type result struct {
		returns map[string]any
		err     error
	}
	results := make(chan result, 1)
	go func() {
		returns, err := callWithRecover(o, do)
		results <- result{returns, err}
	}()
	select {
	case done := <-results:
		if done.err == nil {
			return done.returns, nil
		}
		if o.ctx.Err() == nil {
			return nil, o.journal.explain(done.err)
		}
	case <-o.ctx.Done():
		select {
		case done := <-results:
			if done.err == nil {
				return done.returns, nil
			}
		case <-time.After(cancelGrace):
		}
	}
	err := fmt.Errorf("it was stopped before it finished: %w", context.Cause(o.ctx))
	return nil, errors.Join(o.journal.explain(err), o.unlock())
}

func callWithRecover(o *operation, do func(*operation) (map[string]any, error)) (returns map[string]any, err error) {
	defer func() {
		if failure := recover(); failure != nil {
			err = fmt.Errorf("Helm panicked: %v", failure)
		}
	}()
	return do(o)
}

// unlock marks a revision that the operation left pending as failed. Helm would otherwise treat it as a lock forever.
func (o *operation) unlock() error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(o.ctx), cleanupLimit)
	defer cancel()
	cleanup, err := o.bind(ctx)
	if err != nil {
		return err
	}
	history, err := cleanup.history()
	if err != nil || len(history) == 0 {
		return err
	}
	last := history[len(history)-1]
	if !last.Info.Status.IsPending() || !cleanup.ownedByComponent(last) {
		return nil
	}
	return cleanup.fail(last)
}

// history returns the records of the release, oldest first.
func (o *operation) history() ([]*release.Release, error) {
	if err := o.checkSignatures(); err != nil {
		return nil, err
	}
	history, err := o.config.Releases.History(o.parameters.Release)
	if errors.Is(err, driver.ErrReleaseNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading the records of release %s: %w", o.name(), err)
	}
	releaseutil.SortByRevision(history)
	o.rememberManifests(history)
	return history, nil
}

// fail marks an abandoned revision as failed, as Helm does after an error.
func (o *operation) fail(record *release.Release) error {
	record.SetStatus(release.StatusFailed, "It was interrupted.")
	if err := o.config.Releases.Update(record); err != nil {
		return fmt.Errorf("recording that revision %d of release %s was interrupted: %w", record.Version, o.name(), err)
	}
	return nil
}

// ownedByStep reports whether this step created the revision.
func (o *operation) ownedByStep(record *release.Release) bool {
	return o.ownedByComponent(record) && record.Labels[corev1alpha1.StepLabel] == o.request.Identity.Hash()
}

// ownedByComponent reports whether the Component created the revision.
func (o *operation) ownedByComponent(record *release.Release) bool {
	return record.Labels[corev1alpha1.ComponentUIDLabel] == string(o.request.Identity.Component.UID)
}

func (o *operation) labels() map[string]string {
	component, testTimeout := o.request.Identity.Component, ""
	if o.parameters.Test {
		testTimeout = o.parameters.testTimeout.String()
	}
	return map[string]string{
		corev1alpha1.ComponentUIDLabel: string(component.UID),
		// Informational, and truncated to fit a label value. The UID identifies the owner.
		corev1alpha1.ComponentNameLabel: strings.TrimRight(component.Name[:min(len(component.Name), 63)], "-."),
		corev1alpha1.StepLabel:          o.request.Identity.Hash(),
		correctDriftLabel:               strconv.FormatBool(o.parameters.CorrectDrift),
		chartLabel:                      o.chartID(),
		exactLabel:                      "true",
		helmrecord.TestTimeoutLabel:     testTimeout,
		helmrecord.TestResultLabel:      "", // Helm would copy the last revision's result
	}
}

// checkOwner refuses a release that is not the Component's.
func (o *operation) checkOwner(record *release.Release) error {
	if o.ownedByComponent(record) || o.parameters.TakeOver {
		return nil
	}
	owner := "was not installed by Wheelwright"
	if uid := record.Labels[corev1alpha1.ComponentUIDLabel]; uid != "" {
		owner = fmt.Sprintf("belongs to Component %s (uid %s)", record.Labels[corev1alpha1.ComponentNameLabel], uid)
	}
	return o.conflict("release %s %s: uninstall it, choose another release name, or set takeOver: true", o.name(), owner)
}

func (o *operation) name() string {
	return o.request.Identity.Component.Namespace + "/" + o.parameters.Release
}
