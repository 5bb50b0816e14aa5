package fleet

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	workclient "open-cluster-management.io/api/client/work/clientset/versioned"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/manifests"
	"wheelwright.dev/wheelwright/test/resident"
)

func TestInvalidOptions(t *testing.T) {
	for name, options := range map[string]Options{
		"NoDir":    {Spokes: DefaultSpokes()},
		"SameName": {Dir: t.TempDir(), Spokes: []Spoke{{Name: "a"}, {Name: "a"}}},
		"HubName":  {Dir: t.TempDir(), Spokes: []Spoke{{Name: "hub"}}},
		"NoName":   {Dir: t.TempDir(), Spokes: []Spoke{{}}},
	} {
		if _, err := options.complete(); err == nil {
			t.Errorf("%s was accepted", name)
		}
	}
}

func TestKustomizationsListAllManifests(t *testing.T) {
	for _, side := range []string{"hub", "agent"} {
		objects, err := loadKustomization(manifests.FS, side)
		if err != nil {
			t.Fatal(err)
		}
		kinds := map[string]int{}
		for _, object := range objects {
			kinds[object.GetKind()]++
		}
		for _, kind := range []string{"CustomResourceDefinition", "Namespace", "ServiceAccount", "ClusterRole", "Deployment"} {
			if kinds[kind] == 0 {
				t.Errorf("the %s's kustomization delivers no %s", side, kind)
			}
		}
		files, err := filepath.Glob(filepath.Join("..", "manifests", side, "*.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		content, err := os.ReadFile(filepath.Join("..", "manifests", side, "kustomization.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			if base := filepath.Base(file); base != "kustomization.yaml" && !strings.Contains(string(content), "- "+base) {
				t.Errorf("manifests/%s/%s is in no kustomization", side, base)
			}
		}
	}
}

func assets(t *testing.T) build.Assets {
	t.Helper()
	found, err := build.ControlPlane(t.Context(), os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestFleetDeliversWorksAndAddons(t *testing.T) {
	f, err := Up(t.Context(), assets(t), "", Options{Dir: t.TempDir(), Spokes: DefaultSpokes()[:1], WithoutWheelwright: true})
	if err != nil {
		t.Fatal(err)
	}
	works, err := workclient.NewForConfig(f.Hub().Config)
	if err != nil {
		t.Fatal(err)
	}
	work := &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{Name: "w"}}
	work.Spec.Workload.Manifests = []workv1.Manifest{{RawExtension: runtime.RawExtension{
		Raw: []byte(`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"namespace":"default","name":"delivered"}}`)}}}
	if _, err := works.WorkV1().ManifestWorks("dev-eu").Create(t.Context(), work, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	spoke, err := kubernetes.NewForConfig(f.Spokes()[0].Config)
	if err != nil {
		t.Fatal(err)
	}
	testkit.Retry(t, time.Minute, func(ctx context.Context) error {
		_, err := spoke.CoreV1().ConfigMaps("default").Get(ctx, "delivered", metav1.GetOptions{})
		return err
	})
	installAddon(t, f.Hub().Config, spoke)
	if err := f.Stop(t.Context()); err != nil || f.Err() != nil {
		t.Errorf("stopping: %v, %v", err, f.Err())
	}
	if pids := f.ControlPlane("hub").Pids(); len(pids) > 0 {
		t.Errorf("still running after Stop: %v", pids)
	}
}

// A startup that is interrupted at any step leaves no process running.
func TestAnInterruptedStartLeavesNothing(t *testing.T) {
	for _, step := range []string{"control plane", "OCM"} {
		t.Run(step, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			dir := t.TempDir()
			interrupt := func(begun string) func(error) {
				if strings.HasPrefix(begun, step) {
					cancel()
				}
				return func(error) {}
			}
			_, err := Up(ctx, assets(t), "", Options{Dir: dir, Spokes: DefaultSpokes()[:1], WithoutWheelwright: true, Progress: interrupt})
			if err == nil {
				t.Error("it was not interrupted")
			}
			if left := resident.Processes(dir); len(left) > 0 {
				t.Errorf("still running: %v", left)
			}
		})
	}
}

func TestPortInUseError(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	port := listener.Addr().(*net.TCPAddr).Port
	dir := t.TempDir()
	_, err = Up(t.Context(), assets(t), "", Options{Dir: dir, HubPort: port, Spokes: DefaultSpokes()[:1], WithoutWheelwright: true})
	if err == nil || !strings.Contains(err.Error(), fmt.Sprint(port)) || !strings.Contains(err.Error(), "taken") {
		t.Errorf("got %v", err)
	}
	if left := resident.Processes(dir); len(left) > 0 {
		t.Errorf("still running: %v", left)
	}
}
