// Package spokes builds client configurations for the clusters of a fleet, with the user's own credentials. Start at
// Spokes.Config.
package spokes

import (
	"errors"
	"fmt"
	"strings"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"wheelwright.dev/wheelwright/internal/platform/connection"
)

// Options configures how to reach clusters.
type Options struct {
	// Hub is the context of the hub in the kubeconfig; empty is the current one.
	Hub string
	// Contexts maps clusters to kubeconfig contexts. The default is the context with the cluster's name.
	Contexts map[string]string
	// Proxy is the URL of OCM's cluster-proxy, used for clusters without a context. It accepts the hub's token.
	Proxy string
	// ProxyCA is the path of the proxy's CA bundle. The default is the system's roots.
	ProxyCA string
}

// Spokes resolves cluster names to client configurations.
type Spokes struct {
	options    Options
	kubeconfig clientcmdapi.Config
}

var errNoContext = errors.New("the kubeconfig has no context for it")

// New reads the kubeconfig as kubectl does.
func New(options Options) (*Spokes, error) {
	kubeconfig, err := connection.Context("").RawConfig()
	if err != nil {
		return nil, fmt.Errorf("reading the kubeconfig: %w", err)
	}
	return &Spokes{options: options, kubeconfig: kubeconfig}, nil
}

// Config returns the client configuration and kubeconfig context of a cluster. The context is empty if the proxy is
// used.
func (s *Spokes) Config(cluster string) (*rest.Config, string, error) {
	context, named := s.options.Contexts[cluster]
	if !named {
		context = cluster
	}
	if _, exists := s.kubeconfig.Contexts[context]; exists {
		config, err := s.config(context)
		return config, context, err
	}
	if named {
		return nil, "", fmt.Errorf("the kubeconfig has no context %s, which --cluster-context names for it", context)
	}
	if s.options.Proxy == "" {
		return nil, "", errNoContext
	}
	hub, err := s.config(s.options.Hub)
	if err != nil {
		return nil, "", err
	}
	proxied := rest.AnonymousClientConfig(hub)
	proxied.Host = strings.TrimSuffix(s.options.Proxy, "/") + "/" + cluster
	proxied.TLSClientConfig = rest.TLSClientConfig{CAFile: s.options.ProxyCA}
	proxied.BearerToken, proxied.BearerTokenFile, proxied.ExecProvider, proxied.AuthProvider = hub.BearerToken, hub.BearerTokenFile, hub.ExecProvider, hub.AuthProvider
	proxied.Impersonate = hub.Impersonate
	return proxied, "", nil
}

func (s *Spokes) config(context string) (*rest.Config, error) {
	config, err := clientcmd.NewNonInteractiveClientConfig(s.kubeconfig, context, connection.Overrides(), nil).ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("reading context %q of the kubeconfig: %w", context, err)
	}
	return config, nil
}
