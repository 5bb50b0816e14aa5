package helm

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"helm.sh/helm/v3/pkg/action"
	"helm.sh/helm/v3/pkg/release"
)

// validatedByServer keeps Helm from checking, for each object, whether the API server validates fields, as all do since
// Kubernetes 1.25. That check decodes megabytes of OpenAPI documents, only to leave the validation to the server
// anyway.
const validatedByServer = true

// validatedByWorker turns off Helm's validation of values, which follows references in a schema to any URL or local file.
const validatedByWorker = true

// deployFromRecords is deploy for a release whose records are in the Component's namespace. Install and upgrade differ
// only if the release is missing: a user may restart a create workflow, and an upgrade workflow may be the first to get
// this far.
func (o *operation) deployFromRecords() (map[string]any, error) {
	history, err := o.completeHistory()
	if err != nil {
		return nil, err
	}
	if err := o.inherit(history); err != nil {
		return nil, err
	}
	if done, err := o.resumeAttempt(history); done != nil || err != nil {
		return done, err
	}
	if err := o.checkRecordReleased(history); err != nil {
		return nil, err
	}
	if err := o.checkPatches(); err != nil {
		return nil, err
	}
	// Fetch the chart first: the record of an earlier attempt is the only list of its objects, so it must stay until it
	// can be replaced.
	if o.source, err = o.chart(len(history) == 0); err != nil {
		return nil, err
	}
	if err := o.checkPinned(history); err != nil {
		return nil, err
	}
	o.updateCache(o.source.downloads)
	o.source.isDowngrade = o.source.isOlderThanAny(history)
	if history, err = o.leaveFormerTarget(history); err != nil {
		return nil, err
	}
	last, err := o.settle(history)
	if err != nil {
		return nil, err
	}
	if install := o.parameters.Install; last == nil && install != nil && !*install {
		return nil, permanentf("release %s does not exist: use helm-install, or leave out install: false", o.name())
	}
	if err := o.createTarget(); err != nil {
		return nil, err
	}
	if err := o.upgradeCRDs(); err != nil {
		return nil, err
	}
	deployed, err := o.apply(last, history)
	if err != nil && strings.Contains(err.Error(), "invalid ownership metadata") { // Helm has no error type for it
		err = fmt.Errorf("%w; to adopt existing objects, set takeOver: true", err)
	}
	if err != nil {
		return nil, fmt.Errorf("release %s: %w", o.name(), o.explainMissingTarget(err))
	}
	return o.finish(deployed, history)
}

// finish prunes the leftovers of earlier attempts, and returns the step's results. Helm itself prunes only against the
// last deployed revision.
func (o *operation) finish(deployed *release.Release, earlier []*release.Release) (map[string]any, error) {
	if len(earlier) > 0 {
		o.cleanUpTests(earlier)
		objects, err := o.build(deployed)
		if err != nil {
			return nil, err
		}
		o.announce(objects) // an agent that was restarted has not rendered the chart
		defer o.spareUsed(objects)()
		if _, err := o.deleteObjects(earlier, objects); err != nil {
			return nil, err
		}
		if err := o.handOverSpared(objects); err != nil {
			return nil, err
		}
	}
	deployed.Labels[cleanLabel] = strconv.Itoa(deployed.Version)
	// This also covers an install that Helm reports as successful although it failed to record it.
	if err := o.config.Releases.Update(deployed); err != nil {
		return nil, fmt.Errorf("recording that revision %d of release %s is deployed: %w", deployed.Version, o.name(), err)
	}
	if o.parameters.Managed {
		if err := o.uninstallOwned(deployed.Name); err != nil {
			return nil, err
		}
	}
	return o.returns(deployed)
}

// resumeAttempt returns the result of an earlier attempt at this step, if there is one. A rollback is final, since a
// retry would only be rolled back again.
func (o *operation) resumeAttempt(history []*release.Release) (map[string]any, error) {
	for i, record := range history {
		if !o.ownedByStep(record) {
			continue
		}
		switch status := record.Info.Status; {
		case status == release.StatusDeployed:
			return o.finish(record, history[:i])
		case status == release.StatusSuperseded:
			return o.returns(record)
		case status == release.StatusFailed && i < len(history)-1:
			if err := o.finishRollback(history); err != nil {
				return nil, err
			}
			return nil, permanentf("release %s: revision %d failed and was replaced by revision %d: %s",
				o.name(), record.Version, history[len(history)-1].Version, record.Info.Description)
		}
	}
	return nil, nil
}

// finishRollback repeats a rollback that was interrupted when the agent was killed.
func (o *operation) finishRollback(history []*release.Release) error {
	last := history[len(history)-1]
	if last.Info.Status == release.StatusDeployed || !o.ownedByComponent(last) {
		return nil
	}
	// A rollback has all hooks of its target revision, but runs only the rollback hooks.
	if err := o.discardRevision(last, runsAt(release.HookPreRollback, release.HookPostRollback)); err != nil {
		return err
	}
	for _, record := range slices.Backward(history[:len(history)-1]) {
		if status := record.Info.Status; status != release.StatusDeployed && status != release.StatusSuperseded {
			continue
		}
		rollback := action.NewRollback(o.config)
		rollback.Version, rollback.Timeout, rollback.Wait = record.Version, o.parameters.timeout, true
		rollback.DisableHooks, rollback.MaxHistory = o.parameters.DisableHooks, *o.parameters.MaxHistory
		if err := rollback.Run(record.Name); err != nil {
			return fmt.Errorf("rolling back release %s to revision %d: %w", o.name(), record.Version, err)
		}
		return nil
	}
	return nil
}

// settle cleans up any unfinished operation on the release, and returns the revision to build on, or nil.
func (o *operation) settle(history []*release.Release) (*release.Release, error) {
	if len(history) == 0 {
		return nil, nil
	}
	last := history[len(history)-1]
	if err := o.checkOwner(last); err != nil {
		return nil, err
	}
	status := last.Info.Status
	unfinished := status.IsPending() || status == release.StatusFailed
	switch {
	case unfinished && o.ownedByStep(last): // redo it from scratch, under the same number
		if err := o.discardRevision(last, func(*release.Hook) bool { return true }); err != nil {
			return nil, err
		}
		return o.settle(history[:len(history)-1])
	case unfinished:
		if err := o.breakLock(last); err != nil || !o.ownedByComponent(last) {
			return last, err
		}
		return last, o.clearHooks(last, o.isClearedBeforeUpgrade)
	case status == release.StatusUninstalling: // for a managed release, a move may have been reverted, which must not cost its data
		return nil, o.uninstallOther(o.parameters.Release, o.parameters.Managed)
	case status == release.StatusSuperseded && !last.Info.Deleted.IsZero(): // superseded by an install that was discarded
		last.SetStatus(release.StatusUninstalled, "Its replacement was not finished.")
		if err := o.config.Releases.Update(last); err != nil {
			return nil, fmt.Errorf("recording that release %s is still uninstalled: %w", o.name(), err)
		}
	}
	return last, nil
}

// discardRevision removes an unfinished revision and the objects of its selected hooks.
func (o *operation) discardRevision(record *release.Release, selected func(*release.Hook) bool) error {
	if err := o.clearHooks(record, selected); err != nil {
		return err
	}
	if _, err := o.config.Releases.Delete(record.Name, record.Version); err != nil {
		return fmt.Errorf("removing revision %d of release %s: %w", record.Version, o.name(), err)
	}
	return nil
}

// breakLock marks an abandoned pending revision as failed. If it is this Component's, a killed agent left it, because
// the pool serializes the operations on a release. Any other client is allowed the step's timeout.
func (o *operation) breakLock(pending *release.Release) error {
	if !pending.Info.Status.IsPending() {
		return nil
	}
	if err := o.checkUnlocked(pending); err != nil {
		return err
	}
	return o.fail(pending)
}

// checkUnlocked fails while another client may still be working on a revision.
func (o *operation) checkUnlocked(record *release.Release) error {
	age := time.Since(record.Info.LastDeployed.Time)
	if record.Info.Status.IsPending() && !o.ownedByComponent(record) && age < o.parameters.timeout {
		return fmt.Errorf("release %s is in status %s since %s: another operation is in progress",
			o.name(), record.Info.Status, age.Round(time.Second))
	}
	return nil
}

// apply installs or upgrades. An uninstalled release whose history was kept is installed on top of that.
func (o *operation) apply(last *release.Release, history []*release.Release) (*release.Release, error) {
	if last == nil || last.Info.Status == release.StatusUninstalled {
		return o.install(last != nil)
	}
	if o.parameters.Managed && last.Info.Status == release.StatusFailed {
		o.failed = last
		if o.neverDeployed(history) { // an upgrade would skip the install hooks
			if err := o.clearHooks(last, runsAt(release.HookPreInstall, release.HookPostInstall)); err != nil {
				return nil, err
			}
			return o.install(true)
		}
	}
	upgrade := action.NewUpgrade(o.config)
	upgrade.Namespace = o.target()
	upgrade.Timeout, upgrade.Wait = o.parameters.timeout, o.parameters.Wait
	upgrade.Atomic, upgrade.CleanupOnFail = o.parameters.RollbackOnFailure, o.parameters.RollbackOnFailure
	upgrade.DisableHooks, upgrade.MaxHistory = o.parameters.DisableHooks, *o.parameters.MaxHistory
	upgrade.ResetValues, upgrade.Labels = true, o.labels()
	upgrade.Description, upgrade.TakeOwnership = o.description(), o.parameters.TakeOver
	upgrade.DisableOpenAPIValidation = validatedByServer
	upgrade.SkipSchemaValidation = validatedByWorker
	upgrade.PostRenderer = adopter{operation: o, last: last}
	return upgrade.Run(o.parameters.Release, o.source.Chart, o.values())
}

func (o *operation) install(replace bool) (*release.Release, error) {
	install := o.newInstall()
	install.Replace = replace
	return install.Run(o.source.Chart, o.values())
}

func (o *operation) newInstall() *action.Install {
	install := action.NewInstall(o.config)
	install.ReleaseName, install.Namespace = o.parameters.Release, o.target()
	o.config.Releases.MaxHistory = *o.parameters.MaxHistory
	install.Timeout, install.Wait = o.parameters.timeout, o.parameters.Wait
	install.Atomic = o.parameters.RollbackOnFailure
	install.DisableHooks, install.SkipCRDs = o.parameters.DisableHooks, o.parameters.SkipCRDs || o.source.crdsApplied
	install.Labels, install.Description = o.labels(), o.description()
	install.TakeOwnership = o.parameters.TakeOver
	install.DisableOpenAPIValidation = validatedByServer
	install.SkipSchemaValidation = validatedByWorker
	install.PostRenderer = adopter{operation: o, install: install}
	return install
}

// values never returns nil, since Helm writes into the map.
func (o *operation) values() map[string]any {
	if o.parameters.Values == nil {
		return map[string]any{}
	}
	return o.parameters.Values
}

func (o *operation) description() string {
	identity := o.request.Identity
	return fmt.Sprintf("By step %s of Component %s.", identity.Step, identity.Component.Name)
}
