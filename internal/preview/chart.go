package preview

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"helm.sh/helm/v3/pkg/kube"
	"helm.sh/helm/v3/pkg/registry"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/helm/reader"
	"wheelwright.dev/wheelwright/agent/lifecycle"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	"wheelwright.dev/wheelwright/internal/component/retain"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// renderChart adds the objects and hooks of the release that a step deploys.
func (r *run) renderChart(ctx context.Context, subj subject, step engine.Step, event string, assumed assumption, result *rendering) error {
	release, err := releaseOf(subj, step)
	if err != nil {
		return err
	}
	archive, err := r.archive(ctx, subj.instance, release)
	if err != nil {
		return err
	}
	if subj.current && isFloating(release) {
		result.unknown = append(result.unknown, "chart "+release.Chart+" has no exact version, so the cluster may run an earlier one than was compared")
	}
	movesFrom, uninstall := r.formerTarget(ctx, subj, release)
	if movesFrom != "" && !release.Managed {
		return fmt.Errorf("release %s is installed in namespace %s, not in %s", release.Name, movesFrom, release.Namespace)
	}
	isUpgrade := event == corev1alpha1.ChangeUpgrade && movesFrom == ""
	if subj.history != byChange {
		isUpgrade = subj.history == withRecords
	}
	result.takesOver = result.takesOver || release.TakeOver
	result.varies, result.releases[release.Name], result.targets[release.Name] = true, release.Managed, release.Namespace
	result.steps = append(result.steps, uninstall...)
	chart, err := reader.Workers{Processes: r.evaluator}.Preview(ctx, subj.Namespace+"/"+subj.Name, reader.Chart{Archive: archive},
		reader.Trial{
			Release: release.Name, Namespace: release.Namespace, Values: release.Values, Validate: !release.SkipSchemaValidation,
			Patches: release.Patches, Test: release.Test,
		},
		reader.Assumptions{KubeVersion: subj.clusterInfo.version, IsUpgrade: isUpgrade, Alternative: assumed.variant == 1})
	if err != nil {
		return fmt.Errorf("chart %s: %w", release.Chart, err)
	}
	if chart.Unmet != "" && len(chart.Lookups) == 0 {
		return fmt.Errorf("chart %s: %s", release.Chart, chart.Unmet)
	} else if chart.Unmet != "" {
		result.unknown = append(result.unknown, "unless lookup changes what the chart renders, "+chart.Unmet)
	}
	for _, template := range chart.Lookups {
		result.unknown = append(result.unknown, "template "+template+" uses lookup")
	}
	for _, document := range chart.Documents {
		objects, err := decodeObjects(document.JSON)
		if err != nil {
			return fmt.Errorf("chart %s: %s has an object without a valid kind", release.Chart, document.Template)
		}
		for _, rendered := range objects {
			switch {
			case document.Template == "" && release.SkipCRDs:
			case document.Hooks != nil:
				if r.scopeOf(rendered.GroupVersionKind().GroupKind()) == meta.RESTScopeNameNamespace {
					rendered.SetNamespace(cmp.Or(rendered.GetNamespace(), release.Namespace))
				}
				result.addHook(Step{Component: subj.Name, Event: event}, isUpgrade, release, document, rendered)
			default:
				r.addIn(release.Namespace, result, subj.instance, newReleased(rendered, release, chart, document))
			}
		}
	}
	return nil
}

// isFloating reports whether a release gets whichever matching version is the latest when its step runs.
func isFloating(release helm.PlannedRelease) bool {
	_, err := semver.StrictNewVersion(strings.TrimPrefix(release.Version, "v"))
	return release.Remote && release.Digest == "" && err != nil
}

func releaseOf(subj subject, step engine.Step) (helm.PlannedRelease, error) {
	if len(step.Missing)+len(step.Inputs) > 0 {
		return helm.PlannedRelease{}, unknownf("step %s depends on the results of other steps", step.Name)
	}
	encoded, _ := json.Marshal(step.Properties) // they were decoded from JSON
	properties, err := lifecycle.Decode(encoded)
	if err != nil {
		return helm.PlannedRelease{}, err
	}
	release, err := helm.PlanRelease(workflow.Component{Namespace: subj.Namespace, Name: subj.Name}, properties)
	if err != nil {
		return release, fmt.Errorf("step %s: %w", step.Name, err)
	}
	return release, nil
}

func (r *run) archive(ctx context.Context, component *instance, release helm.PlannedRelease) ([]byte, error) {
	switch content := component.Spec.Content; {
	case !release.Remote && content != nil && content.Format == corev1alpha1.ContentChart:
		return r.content(ctx, component)
	case !release.Remote:
		return nil, unknownf("chart %s is on the agent's disk", release.Chart)
	case r.fetch == nil:
		return nil, unknownf("the clusters download chart %s; wheel diff can render it", release.Chart)
	}
	chart := Chart{release.Chart, release.Repository, release.Version}
	found := r.archives.get(chart, func() fetched {
		data, err := r.fetch(ctx, chart)
		return fetched{data, err}
	})
	if found.err != nil { // the cluster may have other credentials, and another network
		return nil, unknownf("downloading chart %s %s: %v", release.Chart, release.Version, found.err)
	}
	// In a registry, the digest may refer to the manifest.
	if digest := fmt.Sprintf("sha256:%x", sha256.Sum256(found.data)); release.Digest != "" && release.Digest != digest && !registry.IsOCI(release.Chart) {
		return nil, fmt.Errorf("chart %s has the digest %s, not %s", release.Chart, digest, release.Digest)
	}
	return found.data, nil
}

// decodeObjects flattens a List, as Helm does.
func decodeObjects(document []byte) (objects []*unstructured.Unstructured, err error) {
	decoded := &unstructured.Unstructured{}
	if err := decoded.UnmarshalJSON(document); err != nil {
		return nil, err
	}
	if !decoded.IsList() {
		return []*unstructured.Unstructured{decoded}, nil
	}
	err = decoded.EachListItem(func(item runtime.Object) error {
		objects = append(objects, item.(*unstructured.Unstructured))
		return nil
	})
	return objects, err
}

func newReleased(rendered *unstructured.Unstructured, release helm.PlannedRelease, chart reader.Preview, document reader.Document) *object {
	obj := &object{Unstructured: rendered, release: release.Name, takesOver: release.TakeOver, once: document.Template == "" && !release.UpgradeCRDs}
	switch {
	case document.Template == "" || rendered.GetKind() == crdKind && release.ProtectsCRDs:
		obj.retained, obj.chartVersion = "the CRDs of a chart are never deleted", chart.Version
	case rendered.GetAnnotations()[kube.ResourcePolicyAnno] == kube.KeepPolicy:
		obj.retained = "it has the annotation " + kube.ResourcePolicyAnno
	case retain.Is(rendered):
		obj.retained = "it has " + retain.Why(rendered)
	}
	if document.Template != "" && (chart.Lenient || slices.Contains(chart.Lookups, document.Template)) {
		obj.unknown = []string{"fields that depend on lookup"}
	}
	return obj
}

// formerTarget returns the namespace that a change moves a release out of, or "", and the steps of its uninstall there.
func (r *run) formerTarget(ctx context.Context, subj subject, release helm.PlannedRelease) (namespace string, steps []Step) {
	if subj.former == nil {
		return "", nil
	}
	former := r.render(ctx, subject{instance: subj.former, clusterInfo: subj.clusterInfo, current: true})
	if namespace = former.targets[release.Name]; namespace == "" || namespace == release.Namespace {
		return "", nil
	}
	steps = []Step{{Component: subj.Name, Event: corev1alpha1.ChangeUpgrade, Name: "the uninstall of release " + release.Name + " from namespace " + namespace, Type: helm.Uninstall}}
	for _, step := range former.removal {
		if strings.HasPrefix(step.Type, hookStep) {
			step.Event = corev1alpha1.ChangeUpgrade
			steps = append(steps, step)
		}
	}
	return namespace, steps
}
