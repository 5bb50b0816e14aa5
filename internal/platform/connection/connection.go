// Package connection loads the kubeconfig as kubectl does, honoring wheel's --kubeconfig and --as flags. Call Use once,
// and then Context for each connection.
package connection

import (
	"sync/atomic"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/utils/ptr"
)

// Flags apply to every cluster that a command connects to, so that impersonation has no gaps.
type Flags struct {
	// Kubeconfig replaces $KUBECONFIG.
	Kubeconfig string
	User       string
	Groups     []string
}

var current atomic.Pointer[Flags]

// Use sets the flags for all later connections.
func Use(flags Flags) { current.Store(&flags) }

// Context returns the configuration of a context, or of the current one if name is empty.
func Context(name string) clientcmd.ClientConfig {
	rules, overrides := clientcmd.NewDefaultClientConfigLoadingRules(), Overrides()
	rules.ExplicitPath, overrides.CurrentContext = inUse().Kubeconfig, name
	return clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, overrides)
}

// Overrides returns the impersonation, for a kubeconfig that is already loaded.
func Overrides() *clientcmd.ConfigOverrides {
	flags := inUse()
	return &clientcmd.ConfigOverrides{AuthInfo: clientcmdapi.AuthInfo{Impersonate: flags.User, ImpersonateGroups: flags.Groups}}
}

func inUse() Flags { return ptr.Deref(current.Load(), Flags{}) }
