package testplane

import (
	"errors"
	"maps"
	"os"
	"slices"
	"testing"

	"k8s.io/client-go/discovery"

	"wheelwright.dev/wheelwright/fleet/embedded"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestControlPlaneSetupAndCleanup(t *testing.T) {
	var seen *embedded.ControlPlane
	failure := errors.New("callback failed")
	options := embedded.Options{Name: "test", APIServerOnly: true}
	err := withControlPlane(t.Context(), options, []string{"../../manifests/crds"}, func(plane *embedded.ControlPlane) error {
		seen = plane
		if running := slices.Sorted(maps.Keys(plane.Pids())); !slices.Equal(running, []string{"etcd", "kube-apiserver"}) {
			t.Errorf("APIServerOnly runs %v", running)
		}
		client, err := discovery.NewDiscoveryClientForConfig(plane.RESTConfig())
		if err != nil {
			return err
		}
		if _, err := client.ServerResourcesForGroupVersion(corev1alpha1.GroupVersion.String()); err != nil {
			return err
		}
		return failure
	})
	if !errors.Is(err, failure) {
		t.Fatalf("got %v, want %v", err, failure)
	}
	if left := seen.Pids(); len(left) > 0 {
		t.Errorf("processes are left: %v", left)
	}
	if _, err := os.Stat(seen.Dir()); !os.IsNotExist(err) {
		t.Errorf("directory was not removed: %v", err)
	}
}
