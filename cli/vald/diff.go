package vald

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/cli/offline"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/vald"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// shipped is the release that was delivered to a cluster.
type shipped struct {
	release *unstructured.Unstructured
	running vald.Running
}

// Diff compares the releases built from a file with the delivered ones. It returns a diff for each cluster that
// differs, in a stable order.
func Diff(ctx context.Context, hubClient client.Client, options Options) (differences, warnings []string, err error) {
	vor, err := readRelease(ctx, options.File)
	if err != nil {
		return nil, nil, err
	}
	delivered, err := listShipped(ctx, hubClient, vor)
	if err != nil {
		return nil, nil, err
	}
	built, warnings, err := options.build(vor, func(capability vald.Capability) {
		for cluster, sent := range delivered {
			capability[cluster] = sent.running.Pools
		}
	})
	if err != nil {
		return nil, nil, err
	}
	if clusters := vald.CheckClusters(vor); clusters.Status != metav1.ConditionTrue {
		return nil, append(warnings, "the hub changes nothing yet: "+clusters.Message), nil
	}
	desired := map[string]bool{}
	for _, release := range built.Releases {
		desired[release.Cluster] = true
		text, err := difference(release, delivered[release.Cluster])
		if err != nil {
			warnings = append(warnings, fmt.Sprintf("cluster %s stays as it is: %v", release.Cluster, err))
			continue
		}
		if text != "" {
			differences = append(differences, text)
		}
	}
	for _, cluster := range slices.Sorted(maps.Keys(delivered)) {
		if !desired[cluster] {
			differences = append(differences, fmt.Sprintf("cluster %s: ValdRelease %s is removed", cluster, delivered[cluster].release.GetName()))
		}
	}
	return differences, warnings, nil
}

// listShipped reads the works of the ValdOperatorRelease that has the name of vor on the hub, by cluster.
func listShipped(ctx context.Context, hubClient client.Client, vor *valdv1.ValdOperatorRelease) (map[string]*shipped, error) {
	live, delivered := &valdv1.ValdOperatorRelease{}, map[string]*shipped{}
	err := hubClient.Get(ctx, types.NamespacedName{Namespace: vor.Namespace, Name: vor.Name}, live)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("reading ValdOperatorRelease %s/%s: %w", vor.Namespace, vor.Name, err)
	}
	if err != nil {
		return delivered, nil // nothing was delivered yet
	}
	works := &workv1.ManifestWorkList{}
	if err := hubClient.List(ctx, works, client.MatchingLabels{dispatch.OwnerUIDLabel: string(live.UID)}); err != nil {
		return nil, fmt.Errorf("listing the works of ValdOperatorRelease %s/%s: %w", vor.Namespace, vor.Name, err)
	}
	for i := range works.Items {
		work := &works.Items[i]
		for _, manifest := range work.Spec.Workload.Manifests {
			release := &unstructured.Unstructured{}
			if err := json.Unmarshal(manifest.Raw, &release.Object); err != nil {
				return nil, fmt.Errorf("reading work %s/%s: %w", work.Namespace, work.Name, err)
			}
			if release.GetKind() == "ValdRelease" {
				delivered[work.Namespace] = &shipped{release, vald.RunningOf(work.Annotations)}
			}
		}
	}
	return delivered, nil
}

// difference returns the diff for one cluster, or "" if it is up to date. An error means that the cluster keeps its
// current release.
func difference(release vald.Release, sent *shipped) (string, error) {
	if sent == nil {
		if release.Waits != "" {
			return "", fmt.Errorf("its ValdRelease waits: %s", release.Waits)
		}
		return fmt.Sprintf("cluster %s: ValdRelease %s is new", release.Cluster, release.Object.GetName()), nil
	}
	next, err := vald.Follow(release, sent.running)
	if err != nil {
		return "", err
	}
	before, after, err := yamlLines(sent.release.Object, next.Object.Object)
	if err != nil || slices.Equal(before, after) {
		return "", err
	}
	return fmt.Sprintf("--- cluster %s\n+++ file\n%s", release.Cluster, strings.Join(offline.Difference(before, after), "\n")), nil
}

func yamlLines(first, second map[string]any) (before, after []string, err error) {
	lines := func(object map[string]any) []string {
		text, failure := yaml.Marshal(object)
		if failure != nil {
			err = fmt.Errorf("writing a ValdRelease as YAML: %w", failure)
		}
		return strings.Split(strings.TrimSpace(string(text)), "\n")
	}
	return lines(first), lines(second), err
}
