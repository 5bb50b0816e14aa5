package upstream

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"wheelwright.dev/wheelwright/fleet/ocm/rbac"
)

// pollInterval is the work agents' status sync interval. OCM's default of 10s would slow down tests.
const pollInterval = time.Second

// control stops and starts the agents of a spoke.
func (f *Fleet) control(ctx context.Context, action, agent, spoke string) error {
	if action == "stop" {
		f.stop(spoke + "-" + agent)
		return nil
	}
	if agent == "work" {
		return f.startWorkAgent(ctx, spoke)
	}
	return f.startRegistrationAgent(ctx, spoke)
}

func (f *Fleet) startRegistrationAgent(ctx context.Context, spoke string) error {
	bootstrap := f.file(spoke, "bootstrap.kubeconfig")
	if err := f.hub.TokenKubeconfig(ctx, bootNamespace, bootstrapAccount, bootstrap); err != nil {
		return err
	}
	kubeconfig := f.file(spoke, "registration-agent.kubeconfig")
	if err := f.spokes[spoke].TokenKubeconfig(ctx, rbac.AgentNamespace, registrationAgent, kubeconfig); err != nil {
		return err
	}
	return f.start(spoke+"-registration", "registration", "agent", "--namespace="+rbac.AgentNamespace, "--kubeconfig="+kubeconfig,
		"--spoke-cluster-name="+spoke, "--agent-id="+spoke, "--bootstrap-kubeconfig="+bootstrap, "--hub-kubeconfig-dir="+f.credentialsDir(spoke),
		"--cluster-healthcheck-period=10s")
}

// startWorkAgent waits for the registration agent to obtain hub credentials, then starts the work agent with them.
func (f *Fleet) startWorkAgent(ctx context.Context, spoke string) error {
	kubeconfig := f.file(spoke, "work-agent.kubeconfig")
	if err := f.spokes[spoke].TokenKubeconfig(ctx, rbac.AgentNamespace, rbac.SpokeServiceAccount, kubeconfig); err != nil {
		return err
	}
	args := []string{"agent", "--namespace=" + rbac.AgentNamespace, "--kubeconfig=" + kubeconfig, "--spoke-cluster-name=" + spoke, "--agent-id=" + spoke,
		"--workload-source-driver=kube", "--workload-source-config=" + filepath.Join(f.credentialsDir(spoke), "kubeconfig"),
		fmt.Sprintf("--status-sync-interval=%s", pollInterval)}
	for _, name := range []string{"kubeconfig", "tls.key", "tls.crt"} {
		file := filepath.Join(f.credentialsDir(spoke), name)
		if err := awaitFile(ctx, file); err != nil {
			return fmt.Errorf("awaiting the identity of %s on the hub: %w", spoke, err)
		}
		args = append(args, "--terminate-on-files="+file)
	}
	return f.start(spoke+"-work", "work", args...)
}

// credentialsDir returns the directory that holds a spoke's hub credentials.
func (f *Fleet) credentialsDir(spoke string) string { return f.file(spoke, "identity") }

func (f *Fleet) file(spoke, name string) string { return filepath.Join(f.spokes[spoke].Dir(), name) }

func awaitFile(ctx context.Context, file string) error {
	return wait.PollUntilContextCancel(ctx, 100*time.Millisecond, true, func(context.Context) (bool, error) {
		_, err := os.Stat(file)
		if os.IsNotExist(err) {
			return false, nil
		}
		return err == nil, err
	})
}
