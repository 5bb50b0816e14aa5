package embedded

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"

	"wheelwright.dev/wheelwright/fleet/loopback"
	"wheelwright.dev/wheelwright/test/resident"
)

// forkingGoroutine lives as long as the program: see package process.
const forkingGoroutine = "wheelwright.dev/wheelwright/fleet/process.init.func1.1"

func TestStopLeaksNothing(t *testing.T) {
	leaks := goleak.IgnoreCurrent()
	c := startTest(t, Options{})
	if got := len(c.Pids()); got != len(stopOrder) {
		t.Errorf("%d programs run, want %d: %v", got, len(stopOrder), c.Pids())
	}
	if err := c.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	if left := resident.Processes(c.Dir()); len(left) > 0 {
		t.Errorf("processes are left: %v", left)
	}
	for _, port := range []int{c.ports.apiServer, c.ports.etcdClient, c.ports.etcdPeer} {
		if err := loopback.CheckFree(port); err != nil {
			t.Error(err)
		}
	}
	if err := c.Err(); err != nil {
		t.Errorf("Err after Stop: %v", err)
	}
	select {
	case <-c.Done():
	default:
		t.Error("Done is open after Stop")
	}
	if err := c.Stop(t.Context()); err != nil {
		t.Errorf("second Stop: %v", err)
	}
	goleak.VerifyNone(t, leaks, goleak.IgnoreAnyFunction(forkingGoroutine))
}

func TestKilledParentLeavesNoProcess(t *testing.T) {
	dir := t.TempDir()
	testAssets(t)
	parent := exec.Command(os.Args[0])
	parent.Env = append(os.Environ(), roleVariable+"="+dir)
	parent.Stderr = os.Stderr
	stdout, err := parent.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := parent.Start(); err != nil {
		t.Fatal(err)
	}
	if line, err := bufio.NewReader(stdout).ReadString('\n'); line != "up\n" {
		t.Fatalf("the parent printed %q: %v", line, err)
	}
	if got := len(resident.Processes(dir)); got != len(stopOrder) {
		t.Errorf("%d programs run, want %d", got, len(stopOrder))
	}
	if err := parent.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = parent.Wait()
	awaitNoProcess(t, dir)
}

func TestCancelledStartLeavesNoProcess(t *testing.T) {
	// The start has got this far when the program's log file appears. The clients of the API server start together, kwok last.
	for _, program := range []string{etcd, apiServer, kwok} {
		t.Run("at "+program, func(t *testing.T) {
			dir := t.TempDir()
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			var watcher sync.WaitGroup
			watcher.Go(func() {
				for ctx.Err() == nil {
					if _, err := os.Stat(filepath.Join(dir, "logs", program+".log")); err == nil {
						cancel()
					}
					time.Sleep(time.Millisecond)
				}
			})
			_, err := Start(ctx, Options{Name: "cancelled", Dir: dir, Assets: testAssets(t)})
			watcher.Wait()
			if !errors.Is(err, context.Canceled) {
				t.Errorf("Start returned %v, want context.Canceled", err)
			}
			if left := resident.Processes(dir); len(left) > 0 {
				t.Errorf("processes are left: %v", left)
			}
		})
	}
}

func TestPortInUseError(t *testing.T) {
	listener, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	port := listener.Addr().(*net.TCPAddr).Port
	_, err = Start(t.Context(), Options{Name: "hub", Dir: t.TempDir(), Assets: testAssets(t), APIServerPort: port})
	if !errors.Is(err, syscall.EADDRINUSE) {
		t.Fatalf("Start returned %v, want EADDRINUSE", err)
	}
	for _, want := range []string{`control plane "hub"`, fmt.Sprintf("port %d is already taken", port), "choose another port"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("error lacks %q: %v", want, err)
		}
	}
}

// Another process can take a port between picking and binding it. Start then retries with other ports.
func TestLostPortIsRecognised(t *testing.T) {
	for _, program := range []string{etcd, apiServer} {
		t.Run(program, func(t *testing.T) {
			c, err := prepare(Options{Name: "test", Dir: t.TempDir(), Assets: testAssets(t)})
			if err != nil {
				t.Fatal(err)
			}
			port := map[string]int{etcd: c.ports.etcdClient, apiServer: c.ports.apiServer}[program]
			listener, err := net.Listen("tcp4", fmt.Sprintf("127.0.0.1:%d", port))
			if err != nil {
				t.Fatal(err)
			}
			defer listener.Close()
			if _, err := c.start(t.Context()); !lostPort(err) {
				t.Errorf("got %v, which does not look like a lost port", err)
			}
		})
	}
}

func TestStartOptions(t *testing.T) {
	free, err := loopback.FreePorts(1)
	if err != nil {
		t.Fatal(err)
	}
	c := startTest(t, Options{Name: "spoke-7", APIServerPort: free[0], NoNodes: true, NoScheduler: true})
	if want := fmt.Sprintf("https://127.0.0.1:%d", free[0]); c.RESTConfig().Host != want {
		t.Errorf("the API server is at %s, want %s", c.RESTConfig().Host, want)
	}
	if _, ok := c.Pids()[scheduler]; ok {
		t.Error("the scheduler runs though it was left out")
	}
	if _, ok := c.Pids()[kwok]; ok {
		t.Error("kwok runs though it was left out")
	}
	t.Run("the kubeconfig is private and named as the control plane", func(t *testing.T) { checkKubeconfig(t, c) })
}

func TestStartReportsCrashLog(t *testing.T) {
	assets := testAssets(t)
	assets.Programs = t.TempDir()
	script := "#!/bin/sh\necho etcd is broken >&2\nexit 7\n"
	if err := os.WriteFile(filepath.Join(assets.Programs, etcd), []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	_, err := Start(t.Context(), Options{Name: "hub", Dir: t.TempDir(), Assets: assets})
	for _, want := range []string{`etcd of control plane "hub" exited with code 7`, "etcd is broken"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error lacks %q: %v", want, err)
		}
	}
}

func TestUsedFolderIsRefused(t *testing.T) {
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "etcd"), 0o700); err != nil {
		t.Fatal(err)
	}
	_, err := Start(t.Context(), Options{Name: "hub", Dir: dir, Assets: testAssets(t)})
	if err == nil || !strings.Contains(err.Error(), "holds the data of another control plane") {
		t.Errorf("got %v", err)
	}
	if _, err := os.Stat(filepath.Join(dir, "etcd")); err != nil {
		t.Errorf("the other control plane's data is gone: %v", err)
	}
}

func checkKubeconfig(t *testing.T, c *ControlPlane) {
	info, err := os.Stat(c.Kubeconfig())
	if err != nil {
		t.Fatal(err)
	}
	if info.Mode().Perm() != 0o600 {
		t.Errorf("the kubeconfig has mode %o, want 600", info.Mode().Perm())
	}
	loaded, err := clientcmd.LoadFromFile(c.Kubeconfig())
	if err != nil {
		t.Fatal(err)
	}
	if loaded.CurrentContext != "spoke-7" {
		t.Errorf("its context is %q, want spoke-7", loaded.CurrentContext)
	}
	version, err := testClient(t, c).Discovery().ServerVersion()
	if err != nil {
		t.Fatal(err)
	}
	if version.GitVersion != "v1.33.4" || version.Major != "1" || version.Minor != "33" {
		t.Errorf("server version = %+v, want v1.33.4", version)
	}
	if _, err := testClient(t, c).CoreV1().Nodes().List(t.Context(), metav1.ListOptions{}); err != nil {
		t.Error(err)
	}
}
