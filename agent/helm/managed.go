package helm

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"helm.sh/helm/v3/pkg/release"
)

const (
	// chartLabel on a record holds a hash of the chart reference and a hash of the archive, separated by a dot.
	chartLabel = "workflow.wheelwright.dev/chart"
	// maxReleaseName is Helm's limit. The name of a Component can be longer.
	maxReleaseName = 53
)

func defaultReleaseName(component string) string {
	if len(component) <= maxReleaseName {
		return component
	}
	suffix := "-" + shortHash([]byte(component))[:8]
	return strings.TrimRight(component[:maxReleaseName-len(suffix)], "-.") + suffix
}

func shortHash(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:15])
}

func (r chartReference) isRemote() bool {
	return r.Repository != "" || strings.HasPrefix(r.Chart, ociPrefix)
}

// checkExact rejects a version that clusters could resolve to different charts.
func (r chartReference) checkExact() error {
	if _, err := semver.StrictNewVersion(strings.TrimPrefix(r.Version, "v")); err != nil && r.isRemote() {
		return fmt.Errorf("version %q is not an exact version such as 1.2.3", r.Version)
	}
	return nil
}

// chartID is the value of chartLabel.
func (o *operation) chartID() string {
	reference := fmt.Appendf(nil, "%q %q %q", o.parameters.Repository, o.parameters.Chart, o.parameters.Version)
	return shortHash(reference) + "." + shortHash(o.source.raw.Archive)
}

// checkPinned rejects a chart that is not the requested version, or not what that version was when the release last deployed it.
func (o *operation) checkPinned(history []*release.Release) error {
	p := o.parameters
	if !p.Managed || p.Version == "" {
		return nil
	}
	if actual := o.source.Metadata.Version; !p.isRemote() && strings.TrimPrefix(actual, "v") != strings.TrimPrefix(p.Version, "v") {
		return permanentf("chart %s has version %s, not %s: change or remove version", p.Chart, actual, p.Version)
	}
	if !p.isRemote() || p.Digest != "" {
		return nil
	}
	reference, archive, _ := strings.Cut(o.chartID(), ".")
	for _, record := range slices.Backward(history) {
		pinned, sameReference := strings.CutPrefix(record.Labels[chartLabel], reference+".")
		if !sameReference || !slices.Contains(deployedOnce, record.Info.Status) {
			continue
		}
		if pinned == archive {
			return nil
		}
		return permanentf("version %s of chart %s was republished since revision %d of release %s: to accept the new content, set digest: %s",
			p.Version, p.Chart, record.Version, o.name(), digestOf(o.source.raw.Archive))
	}
	return nil
}

func (o *operation) neverDeployed(history []*release.Release) bool {
	return !slices.ContainsFunc(history, func(record *release.Release) bool {
		return !o.ownedByComponent(record) || slices.Contains(deployedOnce, record.Info.Status)
	})
}

// remove implements helm-uninstall.
func (o *operation) remove() (map[string]any, error) {
	if !o.parameters.Managed {
		return o.uninstall()
	}
	if err := o.uninstallOwned(""); err != nil {
		return nil, err
	}
	o.dropCache()
	return map[string]any{"namespace": o.request.Identity.Component.Namespace}, nil
}

// uninstallOwned uninstalls the Component's releases, except the one that replaces them. It finds them by their records, because the
// properties do not name the releases of earlier changes, and may name a release that belongs to someone else.
func (o *operation) uninstallOwned(replacement string) error {
	reader := o.request.Client
	if o.helm.monitor != nil {
		reader = o.helm.monitor.agent.Client // a Component whose account could never install anything must be deletable
	}
	records, err := latestRecords(o.ctx, reader, o.request.Identity.Component)
	if err != nil {
		return err
	}
	for _, record := range records {
		if record.release == replacement {
			continue
		}
		if err := o.uninstallOther(record.release, replacement != ""); err != nil {
			return err
		}
	}
	return nil
}

// uninstallOther uninstalls a release in a separate operation. A replaced release keeps its data.
func (o *operation) uninstallOther(name string, isReplaced bool) error {
	parameters := *o.parameters
	parameters.Release = name
	other, err := operation{helm: o.helm, request: o.request, parameters: &parameters, journal: o.journal, trace: o.trace, renamed: isReplaced, version: o.version}.bind(o.ctx)
	if err == nil {
		_, err = other.uninstall()
	}
	return err
}
