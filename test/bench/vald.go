package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/examples"
	"wheelwright.dev/wheelwright/hub/vald"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// valdBuilds is the number of builds per fleet size.
var valdBuilds = rounds(200, 2)

// valdReleases measures the time to build the ValdReleases of one ValdOperatorRelease for 1,000 and 10,000 clusters.
// The floor allocates a named object with a shared spec per cluster. It is the reference for linear scaling, because
// garbage collection slows both down at these sizes.
func valdReleases(context.Context) ([]record, error) {
	config, err := vald.ReadConfig(os.Getenv)
	if err != nil {
		return nil, err
	}
	var results []record
	for _, clusters := range []int{1000, 10_000} {
		took, floor, err := timeValdBuilds(clusters, config)
		if err != nil {
			return nil, err
		}
		results = append(results, measured(fmt.Sprintf("vald-build-%d", clusters), percentile(took, 50), "ms").
			withFloor(percentile(floor, 50), "as many objects with one spec"))
	}
	return []record{results[0].atMost(20), results[1].atMostTimes(results[0].Ratio)}, nil
}

func timeValdBuilds(clusters int, config *vald.Config) (took, floor []time.Duration, err error) {
	vor := &valdv1.ValdOperatorRelease{}
	if err := yaml.UnmarshalStrict(examples.Vald, vor); err != nil {
		return nil, nil, err
	}
	vor.Spec.Infrastructure = vor.Spec.Infrastructure[:1]
	vor.Spec.Infrastructure[0].Clusters = nil
	for n := range clusters {
		name := fmt.Sprintf("cluster-%05d", n)
		vor.Spec.Infrastructure[0].Clusters = append(vor.Spec.Infrastructure[0].Clusters, valdv1.Cluster{ID: name, Name: name})
	}
	for range valdBuilds {
		start := time.Now()
		built, err := vald.Build(vor, config, nil)
		if err != nil {
			return nil, nil, err
		}
		floorStart := time.Now()
		bare := bareReleases(vor, built.Releases[0].Object)
		took, floor = append(took, floorStart.Sub(start)), append(floor, time.Since(floorStart))
		if len(built.Releases) != clusters || len(bare) != clusters {
			return nil, nil, fmt.Errorf("%d ValdReleases were built for %d clusters", len(built.Releases), clusters)
		}
	}
	return took, floor, nil
}

func bareReleases(vor *valdv1.ValdOperatorRelease, template *unstructured.Unstructured) []*unstructured.Unstructured {
	clusters := vor.Spec.Infrastructure[0].Clusters
	releases := make([]*unstructured.Unstructured, 0, len(clusters))
	for _, cluster := range clusters {
		releases = append(releases, &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": template.GetAPIVersion(), "kind": template.GetKind(), "spec": template.Object["spec"],
			"metadata": map[string]any{"namespace": vor.Namespace, "name": vor.Namespace + "-" + cluster.Name},
		}})
	}
	return releases
}
