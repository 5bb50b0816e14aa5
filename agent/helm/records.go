package helm

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/release"
	"helm.sh/helm/v3/pkg/storage/driver"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/component/helmrecord"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// correctDriftLabel is "true" on the record of a revision whose objects are repaired.
const correctDriftLabel = helmrecord.CorrectDriftLabel

// exactLabel is on the revisions whose manifest is read as Helm's client reads it. Earlier agents dropped a document's final newline and
// repaired objects to match, and an upgrade of the agent must not change those back.
const exactLabel = "workflow.wheelwright.dev/exact-manifest"

// recordInfo is the metadata of the Secret in which Helm stores a revision.
type recordInfo struct {
	secret, resourceVersion string
	release                 string
	revision                int
	status                  release.Status
	correctDrift            bool
	// byStep is false for a revision that a user created. Helm copies the labels of the previous one to it.
	byStep bool
	exact  bool
	// testTimeout is 0 unless the revision is to be tested.
	testTimeout time.Duration
	testResult  testResult
}

// latestRecords returns the latest revision of each release that a Component owns, sorted by release.
func latestRecords(ctx context.Context, reader client.Reader, component workflow.Component) ([]recordInfo, error) {
	secrets := &metav1.PartialObjectMetadataList{}
	secrets.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("SecretList"))
	if err := reader.List(ctx, secrets, client.InNamespace(component.Namespace), client.MatchingLabels{"owner": "helm"}); err != nil {
		return nil, fmt.Errorf("listing the Helm releases in namespace %s: %w", component.Namespace, err)
	}
	slices.SortFunc(secrets.Items, func(a, b metav1.PartialObjectMetadata) int { return cmp.Compare(revisionOf(a), revisionOf(b)) })
	latest := map[string]recordInfo{}
	for _, secret := range secrets.Items {
		name, owner := secret.Labels["name"], secret.Labels[corev1alpha1.ComponentUIDLabel]
		// Old versions of the Helm CLI drop labels, which does not change the owner.
		if _, owned := latest[name]; owner != string(component.UID) && (owner != "" || !owned) {
			delete(latest, name)
			continue
		}
		record := recordInfo{
			secret: secret.Name, resourceVersion: secret.ResourceVersion,
			release: name, revision: revisionOf(secret), status: release.Status(secret.Labels["status"]),
			correctDrift: secret.Labels[correctDriftLabel] == "true" || owner == "" && latest[name].correctDrift,
			byStep:       secret.Labels[cleanLabel] == secret.Labels["version"],
			exact:        secret.Labels[exactLabel] == "true", testResult: testResultOf(secret.Labels, revisionOf(secret)),
		}
		if timeout, err := time.ParseDuration(secret.Labels[helmrecord.TestTimeoutLabel]); err == nil && record.byStep {
			record.testTimeout = min(timeout, maxTimeout)
		}
		latest[name] = record
	}
	return slices.SortedFunc(maps.Values(latest), func(a, b recordInfo) int { return cmp.Compare(a.release, b.release) }), nil
}

func revisionOf(secret metav1.PartialObjectMetadata) int {
	revision, _ := strconv.Atoi(secret.Labels["version"]) // 0 sorts before all revisions that Helm wrote
	return revision
}

// compactingDriver stores a revision without the files of its chart if it would exceed the size limit of a Secret. Upgrades, rollbacks
// and uninstalls need only the rendered manifest and the hooks.
type compactingDriver struct{ driver.Driver }

func (d *compactingDriver) Create(key string, record *release.Release) error {
	return storeCompacted(d.Driver.Create, key, record)
}

func (d *compactingDriver) Update(key string, record *release.Release) error {
	return storeCompacted(d.Driver.Update, key, record)
}

func storeCompacted(store func(string, *release.Release) error, key string, record *release.Release) error {
	if err := store(key, record); !isTooLarge(err) {
		return err
	}
	record.Chart = &chart.Chart{Metadata: record.Chart.Metadata, Lock: record.Chart.Lock, Values: record.Chart.Values}
	err := store(key, record)
	if isTooLarge(err) {
		return permanentf("its manifest of %d bytes does not fit into Helm's 1 MiB record after compression: "+
			"move large CRDs to the crds directory, or split the chart", len(record.Manifest))
	}
	return err
}

func isTooLarge(err error) bool {
	return apierrors.IsRequestEntityTooLargeError(err) || apierrors.HasStatusCause(err, metav1.CauseTypeTooLong)
}
