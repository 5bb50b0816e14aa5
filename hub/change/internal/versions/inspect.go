package versions

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/internal/component/artifacts"
	"wheelwright.dev/wheelwright/internal/component/rawmanifests"
	"wheelwright.dev/wheelwright/internal/platform/bytecache"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	maxCharts, maxImages = 16, 32
	// maxText bounds each string that comes from a package.
	maxText = 300
	// maxConfigurations bounds the renderings for an Application whose clusters differ.
	maxConfigurations = 8
)

// Subject is an Application to inspect.
type Subject struct {
	*corev1alpha1.Application
	// Clusters are the clusters that the Application selects.
	Clusters []*clusterv1.ManagedCluster
	// Read returns the stored content of one of its components.
	Read func(context.Context, *corev1alpha1.ContentReference) ([]byte, error)
}

// finding lists the charts and images of one component.
type finding struct {
	Charts     []changev1alpha1.ChartVersion
	Images     []string
	Incomplete string
}

// findings caches results, so that the same content is not rendered again for each stage or after a conflict.
var findings = bytecache.New[[sha256.Size]byte, finding](1 << 20)

// Inspect sets the charts and images of a version. Problems with the content are recorded in version.Incomplete.
// Returned errors are transient.
func Inspect(ctx context.Context, subjects []Subject, version *changev1alpha1.ReleaseVersion) error {
	var all finding
	for _, subject := range subjects {
		configurations, incomplete := configurationsOf(subject)
		all.Incomplete = cmp.Or(all.Incomplete, incomplete)
		for _, configuration := range configurations {
			for _, component := range configuration.components {
				found, err := inspectComponent(ctx, subject, component, configuration.kubeVersion)
				if errors.Is(err, errTooCostly) { // the other configurations would take as long
					version.Incomplete = shorten(fmt.Sprintf("component %s: %v", component.Name, err))
					return nil
				} else if err != nil {
					return fmt.Errorf("inspecting component %s of Application %s: %w", component.Name, subject.Name, err)
				}
				all.Charts, all.Images = append(all.Charts, found.Charts...), append(all.Images, found.Images...)
				if found.Incomplete != "" && all.Incomplete == "" {
					all.Incomplete = fmt.Sprintf("component %s: %s", component.Name, found.Incomplete)
				}
			}
		}
	}
	all = bounded(all)
	version.Charts, version.Images, version.Incomplete = all.Charts, all.Images, cmp.Or(version.Incomplete, all.Incomplete)
	return nil
}

// configuration is an Application resolved for a group of its clusters.
type configuration struct {
	components  []corev1alpha1.ApplicationComponent
	kubeVersion string
}

func configurationsOf(subject Subject) (configurations []configuration, incomplete string) {
	app, problems := variants.WithParameters(subject.Application)
	resolver, invalid := variants.NewResolver(app)
	if len(problems)+len(invalid) > 0 {
		return nil, fmt.Sprintf("Application %s is invalid", app.Name)
	}
	clusters, seen := subject.Clusters, sets.New[string]()
	if len(clusters) == 0 {
		clusters = []*clusterv1.ManagedCluster{{}}
	}
	for _, cluster := range clusters {
		inputs := resolver.InputsOf(cluster)
		if seen.Has(inputs.Key()) {
			continue
		}
		if seen.Insert(inputs.Key()); len(seen) > maxConfigurations {
			return configurations, fmt.Sprintf("the clusters of Application %s differ, and only %d of their configurations were inspected", app.Name, maxConfigurations)
		}
		if resolved, problem := resolver.Resolve(inputs); problem != nil {
			incomplete = fmt.Sprintf("Application %s: %s", app.Name, problem.Message)
		} else {
			configurations = append(configurations, configuration{resolved.Spec.Components, cluster.Status.Version.Kubernetes})
		}
	}
	return configurations, incomplete
}

func inspectComponent(ctx context.Context, subject Subject, component corev1alpha1.ApplicationComponent, kubeVersion string) (finding, error) {
	properties := corev1alpha1.Raw(component.Properties)
	switch {
	case component.Content == nil && artifacts.IsChart(component):
		return finding{Charts: []changev1alpha1.ChartVersion{artifacts.NamedChart(properties)}, Incomplete: "the clusters download its chart, so the hub cannot list its images"}, nil
	case component.Content == nil:
		return finding{Images: artifacts.Images(properties)}, nil
	}
	request := chartRequest{
		Properties: properties, Release: cmp.Or(component.FullName, subject.Name+"-"+component.Name), Namespace: subject.Namespace, KubeVersion: kubeVersion,
	}
	key := sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q %s", component.Content.Chunks, request.Release, request.Namespace, kubeVersion, properties))
	if found, isKnown := findings.Get(key); isKnown {
		return found, nil
	}
	content, err := subject.Read(ctx, component.Content)
	if err != nil {
		return finding{}, err
	}
	var found finding
	if component.Content.Format != corev1alpha1.ContentChart {
		found = inspectObjects(content, properties)
	} else if found, err = inspectChart(ctx, subject.Namespace+"/"+subject.Name, content, request); err != nil {
		return finding{}, err
	}
	found = bounded(found)
	findings.Add(key, found, len(fmt.Sprint(found))+len(key))
	return found, nil
}

// inspectObjects decodes one object at a time, since the content can have many megabytes.
func inspectObjects(content, properties []byte) finding {
	_, entries, err := rawmanifests.Split(content)
	if err != nil {
		return finding{Incomplete: "reading its objects: " + err.Error()}
	}
	found := finding{Images: artifacts.Images(properties)}
	for _, entry := range entries {
		found.Images = append(found.Images, artifacts.Images(entry)...)
	}
	return found
}

// bounded sorts a finding and truncates it to fit in a status.
func bounded(found finding) finding {
	for i, chart := range found.Charts {
		found.Charts[i] = changev1alpha1.ChartVersion{Name: shorten(chart.Name), Version: shorten(chart.Version), AppVersion: shorten(chart.AppVersion)}
	}
	for i, image := range found.Images {
		found.Images[i] = shorten(image)
	}
	slices.Sort(found.Images)
	charts, images := artifacts.SortCharts(found.Charts), slices.Compact(found.Images)
	if len(charts) > maxCharts || len(images) > maxImages {
		found.Incomplete = fmt.Sprintf("only %s and %s are listed", condition.Count(maxCharts, "chart"), condition.Count(maxImages, "image"))
	}
	return finding{Charts: charts[:min(len(charts), maxCharts)], Images: images[:min(len(images), maxImages)], Incomplete: shorten(found.Incomplete)}
}

func shorten(text string) string {
	if len(text) <= maxText {
		return text
	}
	return strings.ToValidUTF8(text[:maxText-len("…")], "") + "…"
}
