package helm

import (
	"errors"
	"fmt"
	"slices"

	"helm.sh/helm/v3/pkg/kube"
	"helm.sh/helm/v3/pkg/release"
	"helm.sh/helm/v3/pkg/releaseutil"
	"helm.sh/helm/v3/pkg/storage/driver"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/component/helmrecord"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// copiedFromLabel holds the source namespace of a copied record.
const copiedFromLabel = "workflow.wheelwright.dev/copied-from"

// foreignStorageError aborts an install because the release exists with its records in another namespace.
type foreignStorageError struct{ namespace string }

func (e *foreignStorageError) Error() string { return "its records are in namespace " + e.namespace }

// deploy installs or upgrades the release. Records in another namespace can only be found through the rendered objects,
// so an install may have to restart as an upgrade.
func (o *operation) deploy() (map[string]any, error) {
	returns, err := o.deployFromRecords()
	var foreign *foreignStorageError
	if !errors.As(err, &foreign) {
		return returns, err
	}
	if !o.parameters.TakeOver {
		return nil, o.conflict("release %s is installed already, with its records in namespace %s: set takeOver: true to adopt it with its history",
			o.parameters.Release, foreign.namespace)
	}
	o.patched, o.rendered = nil, ""
	if err := o.copyRecords(foreign.namespace); err != nil {
		return nil, err
	}
	return o.deployFromRecords()
}

// findRecordsElsewhere returns a *foreignStorageError if a release without records has existing objects, and another tool has its records in
// Flux's storage namespace or in the target namespace.
func (o *operation) findRecordsElsewhere(existing kube.ResourceList) error {
	if len(o.stored) > 0 {
		return nil
	}
	first := slices.IndexFunc(existing, func(info *resource.Info) bool {
		return o.ref().matchesForHelm(annotationsOf(info)) && helmrecord.ReleaseOf(contentOf(info)).Namespace == o.target()
	})
	if first < 0 {
		return nil
	}
	storage, err := o.helm.newFinder(o.request).StorageNamespace(o.ctx, contentOf(existing[first]))
	if err != nil {
		return err
	}
	for _, namespace := range []string{storage, o.target()} {
		if namespace == "" || namespace == o.ref().storage {
			continue
		}
		found, err := o.hasForeignRecords(namespace)
		if err != nil {
			return err
		}
		if !found {
			continue
		}
		if o.parameters.TakeOver { // the tool may still add revisions
			if err := o.checkReleased(existing); err != nil {
				return err
			}
		}
		return &foreignStorageError{namespace}
	}
	if storage != "" && o.request.Warn != nil {
		o.request.Warn("HistoryNotFound", fmt.Sprintf("Flux installed release %s, but its records are not in namespace %s: it starts without history.",
			o.parameters.Release, storage))
	}
	return nil
}

// hasForeignRecords reports whether a namespace has records of the release's name, and no Component has any of them.
func (o *operation) hasForeignRecords(namespace string) (bool, error) {
	secrets := &metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "SecretList"}}
	if err := o.guard().Agent.List(o.ctx, secrets, client.InNamespace(namespace), client.MatchingLabels(o.recordLabels())); err != nil {
		return false, fmt.Errorf("looking for the records of release %s in namespace %s: %w", o.parameters.Release, namespace, err)
	}
	return len(secrets.Items) > 0 && !slices.ContainsFunc(secrets.Items, func(secret metav1.PartialObjectMetadata) bool {
		return secret.Labels[corev1alpha1.ComponentUIDLabel] != ""
	}), nil
}

func (o *operation) recordLabels() map[string]string {
	return map[string]string{"owner": "helm", "name": o.parameters.Release}
}

// completeHistory is like history, but first finishes an interrupted copy.
func (o *operation) completeHistory() ([]*release.Release, error) {
	history, err := o.history()
	if err != nil || len(history) == 0 || !o.parameters.TakeOver {
		return history, err
	}
	last := history[len(history)-1]
	if last.Labels[copiedFromLabel] == "" || last.Labels[corev1alpha1.ComponentUIDLabel] != "" {
		return history, nil
	}
	if err := o.copyRecords(last.Labels[copiedFromLabel]); err != nil {
		return nil, err
	}
	return o.history()
}

// copyRecords copies the records of the release from another namespace, which it reads with the Component's permissions. The originals stay,
// so that the previous tool can be resumed.
func (o *operation) copyRecords(from string) error {
	clients, err := o.config.KubernetesClientSet()
	if err != nil {
		return err
	}
	records, err := driver.NewSecrets(o.vetted(clients.CoreV1().Secrets(from))).Query(o.recordLabels())
	if errors.Is(err, driver.ErrReleaseNotFound) || err == nil && len(records) == 0 {
		return nil
	}
	if err != nil {
		return fmt.Errorf("reading the records of release %s in namespace %s: %w", o.parameters.Release, from, err)
	}
	releaseutil.Reverse(records, releaseutil.SortByRevision)
	if latest := records[0]; latest.Namespace != o.target() {
		return o.conflict("release %s/%s is installed in namespace %s, not in %s: choose another release name", from, latest.Name, latest.Namespace, o.target())
	} else if err := o.checkUnlocked(latest); err != nil {
		return err
	}
	for _, record := range records { // the latest one first, so that an upgrade never builds on an earlier one
		record.Labels[copiedFromLabel] = from
		err := o.config.Releases.Driver.Create(recordName(record.Name, record.Version), record)
		if err != nil && !errors.Is(err, driver.ErrReleaseExists) {
			return fmt.Errorf("copying revision %d of release %s from namespace %s: %w", record.Version, record.Name, from, err)
		}
	}
	return nil
}

// recordName is the name of the Secret in which Helm stores a revision.
func recordName(name string, revision int) string {
	return fmt.Sprintf("sh.helm.release.v1.%s.v%d", name, revision)
}
