package embedded

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"k8s.io/client-go/kubernetes"

	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/test/resident"
)

// roleVariable makes the test binary start a control plane in the folder that it names and
// wait to be killed, instead of running tests.
const roleVariable = "EMBEDDED_TEST_DIR"

// waitTimeout bounds each wait.
const waitTimeout = 90 * time.Second

func TestMain(m *testing.M) {
	dir := os.Getenv(roleVariable)
	if dir == "" {
		os.Exit(m.Run())
	}
	assets, err := build.ControlPlane(context.Background(), os.Stderr)
	if err != nil {
		panic(err)
	}
	if _, err := Start(context.Background(), Options{Name: "doomed", Dir: dir, Assets: assets}); err != nil {
		panic(err)
	}
	fmt.Println("up")
	select {}
}

func testAssets(t *testing.T) build.Assets {
	t.Helper()
	assets, err := build.ControlPlane(t.Context(), os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	return assets
}

// startTest starts a control plane that stops with the test.
func startTest(t *testing.T, options Options) *ControlPlane {
	t.Helper()
	options.Assets = testAssets(t)
	if options.Name == "" {
		options.Name = "test"
	}
	if options.Dir == "" {
		options.Dir = t.TempDir()
	}
	started := time.Now()
	c, err := Start(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%s was ready after %s", options.Name, time.Since(started).Round(10*time.Millisecond))
	t.Cleanup(func() {
		if err := c.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	})
	return c
}

func testClient(t *testing.T, c *ControlPlane) kubernetes.Interface {
	t.Helper()
	client, err := kubernetes.NewForConfig(c.RESTConfig())
	if err != nil {
		t.Fatal(err)
	}
	return client
}

// awaitNoProcess waits until no process works in the folder.
func awaitNoProcess(t *testing.T, dir string) {
	t.Helper()
	testkit.Eventually(t, waitTimeout, func() string {
		if left := resident.Processes(dir); len(left) > 0 {
			return fmt.Sprint(left)
		}
		return ""
	})
}
