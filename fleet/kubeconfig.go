package fleet

import (
	"fmt"
	"path/filepath"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// Kubeconfig returns the path of a kubeconfig with a context for each cluster. The hub is the current context.
func (f *Embedded) Kubeconfig() string { return filepath.Join(f.options.Dir, "kubeconfig") }

// writeKubeconfig merges the kubeconfigs of all clusters.
func (f *Embedded) writeKubeconfig() error {
	merged := clientcmdapi.NewConfig()
	for _, plane := range append(f.spokePlanes(), f.hub) {
		config, err := clientcmd.LoadFromFile(plane.Kubeconfig())
		if err != nil {
			return fmt.Errorf("reading the kubeconfig of %s: %w", plane.Name(), err)
		}
		context := config.Contexts[config.CurrentContext]
		merged.Clusters[plane.Name()] = config.Clusters[context.Cluster]
		merged.AuthInfos[plane.Name()] = config.AuthInfos[context.AuthInfo]
		merged.Contexts[plane.Name()] = &clientcmdapi.Context{Cluster: plane.Name(), AuthInfo: plane.Name()}
	}
	merged.CurrentContext = f.hub.Name()
	if err := clientcmd.WriteToFile(*merged, f.Kubeconfig()); err != nil {
		return fmt.Errorf("writing the fleet's kubeconfig: %w", err)
	}
	return nil
}
